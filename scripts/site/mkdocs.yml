# Read by scripts/docs. hooks.py adds the pages outside docs/ and adapts their Markdown.
site_name: Roost manual
docs_dir: ../../docs
hooks: [hooks.py]
# Links name files, so that they work from the disk.
use_directory_urls: false
copyright: Roost is under the Apache License 2.0.

theme:
  name: material
  font: false
  logo: assets/mark.svg
  favicon: assets/mark.svg
  palette:
    - media: "(prefers-color-scheme)"
      toggle: {icon: material/brightness-auto, name: Use light colours}
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: custom
      accent: custom
      toggle: {icon: material/brightness-7, name: Use dark colours}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: custom
      accent: custom
      toggle: {icon: material/brightness-4, name: Follow the system}
  features: [navigation.tabs, navigation.sections, navigation.footer, content.code.copy]
extra_css: [assets/site.css]
extra:
  # Given here, it keeps the offline plugin from loading a script of this name from a CDN.
  polyfills: ["assets/file-search.js?iframe-worker"]

plugins:
  - search:
      # Splits /v1/messages into words, and keeps ROOST_BACKUP_TO whole.
      separator: '[\s\-/,:!=\[\]()"`]+|\.(?!\d)'
      # hooks.py makes the theme stem the query too.
      pipeline: [stemmer, stopWordFilter, trimmer]
      # By default, one word in a heading outweighs any number of words in the text.
      fields: {title: {boost: 8}, text: {boost: 1}, tags: {boost: 1}}
  - offline

markdown_extensions:
  - sane_lists
  - tables
  - toc: {permalink: true, toc_depth: 3}
  - pymdownx.highlight: {pygments_lang_class: true}
  - pymdownx.saneheaders
  - pymdownx.superfences

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

# Paths are those of the repository. A folder stands for its README and the folder's pages that it links to, in that order.
nav:
  - Home:
      - docs/README.md
      - About Roost: README.md
      - docs/concepts.md
      - CHANGELOG.md
      - docs/support.md
      - Security policy: SECURITY.md
  - Tutorials:
      - docs/tutorials/first-server.md
      - docs/tutorials/three-nodes.md
  - User guide:
      - docs/guide/
  - Administration:
      - docs/admin/README.md
      - RUNBOOK.md
      - Set up:
          - docs/admin/install.md
          - docs/admin/verify.md
          - docs/admin/configuration.md
          - docs/admin/capacity.md
          - docs/admin/cluster.md
          - docs/admin/containers.md
          - docs/admin/kubernetes.md
          - docs/admin/tls-and-proxies.md
          - docs/admin/restricted-network.md
          - docs/admin/security.md
      - Workspace:
          - docs/admin/workspace.md
          - docs/admin/permissions.md
          - docs/admin/import.md
          - docs/admin/sign-on.md
          - docs/admin/two-factor.md
          - docs/admin/oauth.md
          - docs/admin/holds.md
      - Connect services:
          - docs/admin/files.md
          - docs/admin/mail.md
          - docs/admin/push.md
          - docs/admin/calls.md
      - Operate:
          - docs/admin/backup.md
          - docs/admin/restore.md
          - docs/admin/warnings.md
          - docs/admin/monitoring.md
          - docs/admin/doctor.md
          - docs/admin/upgrade.md
          - docs/admin/keys.md
          - docs/admin/scripts.md
          - docs/admin/failures.md
  - API:
      - docs/api/README.md
      - Write a client:
          - docs/api/rules.md
          - docs/api/flows.md
          - docs/api/formats.md
          - docs/api/socket.md
          - docs/api/search.md
      - Integrations:
          - docs/api/hooks.md
          - docs/api/outgoing-hooks.md
          - docs/api/bots.md
          - docs/api/mcp.md
          - docs/api/oauth.md
          - docs/api/scim.md
      - Slack compatibility:
          - docs/api/slack-apps.md
          - docs/api/slack.md
          - docs/api/slack-blocks.md
  - API reference:
      - docs/api/reference/
      - docs/api/errors.md
  - Reference:
      - docs/admin/options.md
      - docs/admin/metrics.md
      - docs/admin/backup-reference.md
      - docs/admin/sign-on-reference.md
      - GLOSSARY.md
      - NOTICE.md
  - Internals:
      - ARCHITECTURE.md
      - Contribute:
          - CONTRIBUTING.md
          - scripts/README.md
          - docs/publishing.md
          - Web/README.md
          - bench/README.md
          - sample/README.md
      - Design:
          - docs/internals/
