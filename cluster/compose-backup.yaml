# Backups for compose.yaml. Copy this file next to it as compose.override.yaml. See docs/admin/containers.md.
x-backup: &backup
  environment:
    # For a bucket, enter s3://BUCKET/PREFIX, add the ROOST_S3_* variables, and delete the volume below.
    ROOST_BACKUP_TO: /backup
    ROOST_BACKUP_KEY_FILE: /etc/roost/backup.key
  volumes:
    - type: bind
      source: ${BACKUP_DIR:?set BACKUP_DIR to a folder on another disk}
      target: /backup
      # A backup disk that is not mounted must not become an empty folder.
      bind: {create_host_path: false}

services:
  roost-1: *backup
  roost-2: *backup
  roost-3: *backup
