/**
 * Limits of backup sets and of their restores. A backup set (`set_` in the names) is the backup of a whole stack: its
 * volumes, specifications, secrets and configs. It is stored at a backup target: S3, SFTP or a folder.
 */
export const backupSetLimits = {
  /** The interval of default backups, and so what a lost host costs. It divides an hour. */
  default_backup_minutes: 15,
  /** Data may be in a volume although no task has written it, as after `volume cp`. Its sets begin after this time. */
  unwritten_volume_ms: 2 * 3600_000,
  /** A mistake is often noticed late. For this long, default backups keep each set, and then one of each hour. */
  undo_each_set_ms: 3 * 3600_000,
  undo_hourly_ms: 24 * 3600_000,
  /** A repository that gets no more default backups stays for as long as their daily ones would have. */
  retired_repository_ms: 7 * 24 * 3600_000,
  /** How long default backups wait for a holder that is away, before they begin anew elsewhere. It may only reboot. */
  holder_patience_ms: 3 * 60_000,
  /** How long a default set waits for a volume's own backup or restore test, before it goes on without that volume. */
  own_backup_patience_ms: 2 * 60_000,
  /** A holder reads the sizes of its files within this time. */
  holder_answer_ms: 60_000,
  /** The nodes that are asked for their room when a repository needs a holder. */
  holder_candidates_max: 8,
  /** Folders of one holder that get a record although the managers do not know them. A node may report any number. */
  holder_unknown_max: 200,
  /** The first and the longest wait before a skipped volume is tried again. An attempt may copy all of it. */
  backup_skip_ms_min: 10 * 60_000,
  backup_skip_ms_max: 6 * 3600_000,
  /** Default backups that fail or are skipped raise an alert only after this time, since the next turn often succeeds. */
  default_backup_grace_ms: 30 * 60_000,
  /** A held repository is pruned once half a backup's size has been uploaded, and at least this much. */
  held_prune_bytes_min: 16 * 2 ** 20,
  /** The most volumes in one backup set. Their records must fit into one raft transaction. */
  set_volumes_max: 100,
  /** Why a set lacks a volume. The stack's record has a reason for each volume of each set in its history. */
  set_missing_reason_bytes_max: 400,
  /** Volumes of a set that are copied concurrently, while the tasks still run. */
  set_copies_max: 3,
  /** The total size of the specifications, secrets and configs in a backup set. A manager holds them in memory. */
  set_manifest_bytes_max: 64 * 2 ** 20,
  /**
   * A backup set is flagged as "suspect" (its data may have been lost before the backup) if one of its volumes has
   * shrunk a lot. Volumes smaller than this are exempt, since queues and session folders shrink all the time.
   */
  set_suspect_bytes_min: 64 * 1024,
  /**
   * How long a backup waits for a running deploy to finish. The wait needs a limit, since a canary deploy may wait for
   * its promotion for days.
   */
  set_deploy_wait_ms: 10 * 60_000,
  /**
   * A first deploy waits this long to learn whether the target has backup sets that another cluster made of the stack.
   */
  set_first_deploy_wait_ms: 10_000,
  /** The restored services have this long to pull their images and become healthy. */
  set_start_ms: 15 * 60_000,
  /**
   * A restore test restores a backup set as a temporary stack. Afterwards, it tries for this long to remove that
   * stack's volumes.
   */
  set_removal_ms: 2 * 60_000,
  /**
   * If a stack file has no backup settings (`x-backup`), the record of the stack's backup or restore is kept this long,
   * so that clients can read the result.
   */
  set_result_kept_ms: 3600_000,
  /** The length of a recovery key. A worker can read the encrypted data, and could try to guess a short key. */
  recovery_key_length_min: 20,
  recovery_key_length_max: 1024,
  /** Recovery keys that a target remembers. Trying one key takes a tenth of a second. */
  recovery_keys_max: 8,
  /**
   * How often a backup set is attempted. It starts over if the stack is deployed meanwhile, or if a task writes to one
   * of its mounted folders for the first time. Each attempt pauses the tasks that write to the volumes.
   */
  set_attempts_max: 3,
  /** How often a set at least tries to store a database's WAL. On a starved host, one attempt outlasts the timeout. */
  set_wal_attempts_min: 3,
  /** A requested set, and one from before an app upgrade, stay this long, since damage may show only after some days. */
  set_pinned_ms: 14 * 24 * 3600_000,
  /** The most sets of one stack that are pinned for the same cause. A script may request a set every minute. */
  set_pins_max: 100,
  /** The most sets of one stack that can undo an upgrade. They outlive even a written `keep`. */
  upgrade_sets_max: 5,
  /**
   * A first backup, or the first after a restore, begins this long after its cause and not with its schedule. A user may
   * still correct the deploy, or choose another backup to restore.
   */
  first_backup_delay_ms: 10 * 60_000,
} as const;
