// @ts-check
// What a node sends. The type check keeps these samples true to the API.

/** @import { Message, SidebarChannel, User } from "../../../Web/types/api.js" */
/** @import { ChannelEvent, Ready, ThreadSummary } from "../../../Web/types/socket.js" */

export const ada = "usr_ada" // Who is signed in.
export const ben = "usr_ben"
export const general = "chn_general"
export const random = "chn_random"

/** @param {number} seq */
export const timeOf = (seq) => new Date(Date.UTC(2026, 0, 1, 0, 0, seq)).toISOString()

/** @type {User} */
const user = {
  id: ada,
  username: "ada",
  display_name: "Ada",
  avatar_url: null,
  role: "member",
  title: "",
  time_zone: null,
  status_text: "",
  status_until: null,
  created_at: timeOf(0),
  deactivated_at: null,
}

/** @type {(fields: Partial<SidebarChannel>) => SidebarChannel} */
export const channelOf = (fields) => ({
  id: general,
  name: "general",
  type: "public",
  topic: "",
  created_by: ada,
  created_at: timeOf(0),
  archived_at: null,
  member_count: 2,
  mention_right: null,
  post_right: "everyone",
  reply_right: "everyone",
  add_right: "everyone",
  poster_ids: [],
  retention_days: null,
  seq: 2,
  read_seq: fields.seq ?? 2,
  unread: 0,
  mentions: 0,
  muted: false,
  ...fields,
})

/** @type {(channels: SidebarChannel[]) => Ready} */
export const ready = (channels) => ({
  type: "ready",
  session_id: "ses_1",
  cluster_id: "cluster",
  node_id: "node",
  heartbeat_ms: 30_000,
  user,
  presence: true,
  nodes: [{ id: "node", url: null }],
  channels,
  unread_threads: [],
  unavailable_channel_ids: [],
})

/** @type {(fields?: Partial<Message["parsed"]>) => Message["parsed"]} */
export const parsed = (fields) => ({
  entities: [],
  mentions: [],
  mentions_channel: false,
  here_user_ids: [],
  links: [],
  emoji: [],
  ...fields,
})

/** @type {(seq: number, fields?: Partial<Message>) => Message} */
export const message = (seq, fields) => ({
  id: `${fields?.channel_id ?? general}.${seq}`,
  channel_id: general,
  seq,
  user_id: ben,
  text: `message ${seq}`,
  parsed: parsed(),
  created_at: timeOf(seq),
  edited_at: null,
  deleted_at: null,
  pinned_at: null,
  thread_id: null,
  files: [],
  attachments: [],
  reactions: [],
  reply_count: 0,
  last_reply_at: null,
  participants: [],
  ...fields,
})

/** @param {number} seq */
export const tombstone = (seq) => message(seq, { text: undefined, parsed: undefined, deleted_at: timeOf(seq) })

/** @param {number} seq */
const entry = (seq) => ({ channel_id: general, seq, at: timeOf(seq), actor_id: ben })

/** @type {(message: Message, thread?: ThreadSummary) => ChannelEvent} */
export const created = (message, thread) => ({
  ...entry(message.seq),
  type: "message.created",
  channel_id: message.channel_id,
  message,
  thread,
})

/** @type {(seq: number, how: "edited" | "deleted" | "pinned", message: Message) => ChannelEvent} */
export const revised = (seq, how, message) => ({ ...entry(seq), type: `message.${how}`, message })

/** @type {(seq: number, how: "added" | "removed", to: number, emoji: string, user_id: string) => ChannelEvent} */
export const reaction = (seq, how, to, emoji, user_id) => ({
  ...entry(seq),
  type: `reaction.${how}`,
  reaction: { message_id: `${general}.${to}`, emoji, user_id },
})

/** @type {(seq: number, how: "joined" | "left") => ChannelEvent} */
export const member = (seq, how) => ({
  ...entry(seq),
  type: `member.${how}`,
  member: { user_id: `usr_${seq}`, role: "member" },
})

/** @type {(seq: number, fields: Partial<SidebarChannel>) => ChannelEvent} */
export function updated(seq, fields) {
  const { read_seq: _read, unread: _unread, mentions: _mentions, muted: _muted, ...channel } = channelOf(fields)
  return { ...entry(seq), type: "channel.updated", channel }
}
