/**
 * Limits of backup sets, which are backups of whole stacks, and of their restores. Sets are stored at a backup target
 * (S3, SFTP or a folder), whose recovery key is a second password that encrypts the secrets in them.
 */
export const backupSetLimits = {
  /** Volumes in one set. Their records change in one transaction. */
  set_volumes_max: 100,
  /** Volumes of a set that are copied concurrently, while the tasks still run. */
  set_copies_max: 3,
  /** The specifications, secrets and configs of a set, which a manager holds in memory. */
  set_manifest_bytes_max: 64 * 2 ** 20,
  /**
   * A set does not count as good if one of its volumes has shrunk a lot, unless the volume is smaller than this. Queues
   * and session folders shrink all the time.
   */
  set_suspect_bytes_min: 64 * 1024,
  /** A backup waits this long for a deploy to finish. Canaries may wait for days. */
  set_deploy_wait_ms: 10 * 60_000,
  /** A first deploy waits this long to learn whether the target has sets of another cluster. */
  set_first_deploy_wait_ms: 10_000,
  /** The restored services have this long to pull their images and become healthy. */
  set_start_ms: 15 * 60_000,
  /** A restore test tries for this long to remove the volumes of its temporary stack. */
  set_removal_ms: 2 * 60_000,
  /**
   * For a stack without backup settings (`x-backup`), the record of an operation is kept this long, so that clients can
   * read the result.
   */
  set_result_kept_ms: 3600_000,
  /** The length of a recovery key. A worker can read the encrypted data, and could try to guess a short key. */
  recovery_key_length_min: 20,
  recovery_key_length_max: 1024,
  /** Recovery keys that a target remembers. Trying one key takes a tenth of a second. */
  recovery_keys_max: 8,
  /**
   * A backup set starts over if a deploy, or the first write to a folder, happens during it. Each attempt pauses the
   * writers.
   */
  set_attempts_max: 3,
} as const;
