// @ts-check
// The pages of docs/guide in their order, for the navigation of Help and for Ctrl+K. Like the pages, the titles are English.

export const guidePages = [
  { name: "", title: "Get started", icon: "home", words: "sidebar browsers" },
  { name: "messages", title: "Write messages", icon: "pencil", words: "formatting mentions commands" },
  { name: "channels", title: "Channels and people", icon: "hash", words: "groups guests apps" },
  { name: "notifications", title: "Catch up and get notified", icon: "bell", words: "notifications push" },
  { name: "search", title: "Find messages and files", icon: "search", words: "search filters" },
  { name: "calls", title: "Make a call", icon: "phone", words: "calls video screen" },
  { name: "account", title: "Your account", icon: "person", words: "password two-factor language" },
  { name: "devices", title: "Phone, keyboard and terminal", icon: "keyboard", words: "install offline" },
]
