/** Backups and restores of whole stacks. */
export const backupSets = {
  /** Volumes in one set. Their records change in one transaction. */
  set_volumes_max: 100,
  /** Volumes of a set that are copied at a time, outside the pause. */
  set_copies_max: 3,
  /** Specifications, secrets and configs of a set. A manager has them in memory. */
  set_manifest_bytes_max: 64 * 2 ** 20,
  /** Smaller volumes may shrink without making a set suspect. Queues and session folders do so all the time. */
  set_suspect_bytes_min: 64 * 1024,
  /** A backup waits this long for a deploy to end. Canaries may wait for days. */
  set_deploy_wait_ms: 10 * 60_000,
  /** A first deploy waits this long to learn whether the target has sets of another cluster. */
  set_first_deploy_wait_ms: 10_000,
  /** The restored services have this long to pull their images and become healthy. */
  set_start_ms: 15 * 60_000,
  /** A test tries this long to remove the volumes of its copy. */
  set_removal_ms: 2 * 60_000,
  /** The record of a stack without x-backup stays this long after an operation, for those who ask for the result. */
  set_result_kept_ms: 3600_000,
  /** A worker has the sealed data, and could try to guess a short key. */
  recovery_key_length_min: 20,
  recovery_key_length_max: 1024,
  /** Recovery keys that a target remembers. Each that is tried costs a tenth of a second. */
  recovery_keys_max: 8,
  /** A set begins again if a deploy or the first write to a folder overtakes it. Each attempt pauses the writers. */
  set_attempts_max: 3,
} as const;
