/**
 * Limits of project files: the local files and folders that a stack mounts, and that a deploy uploads. Putting it into
 * a volume on a node is called seeding.
 */
export const projectFileLimits = {
  /**
   * The size of one fileset. Each edit uploads all of it again, managers keep it for each revision, and each task gets
   * a copy. Larger data belongs in an image or a volume.
   */
  fileset_bytes_max: 100 * 1024 * 1024,
  /** Files, folders and links in one fileset. A manager validates their list in one turn of its event loop. */
  fileset_entries_max: 20_000,
  /** The size of that list (the manifest), which is sent in one message. */
  fileset_manifest_bytes_max: 8 * 1024 * 1024,
  /** A fileset is sent in chunks of this size, so that heartbeats pass between them. */
  fileset_chunk_bytes: 1024 * 1024,
  /**
   * A deploy may upload only what has changed, and a manager then assembles the new fileset from this many parts: the
   * upload and the fileset that is already deployed.
   */
  fileset_parts_max: 2,
  /** Mounted files and folders of one service. */
  project_mounts_max: 100,
  /** A deploy searches mounted files and folders up to this size for the addresses of other services. */
  project_settings_bytes_max: 256 * 1024,
  /**
   * Managers keep a fileset that nothing refers to for this long, since a deploy uploads its filesets before it stores
   * the revision that refers to them.
   */
  fileset_keep_ms: 3600_000,
  /** A manager that lacks a fileset asks the others this often. */
  fileset_retry_ms: 60_000,
  /** A manager accepts no fileset if less than this would remain free, since its raft log needs the same disk. */
  fileset_free_bytes: 256 * 1024 * 1024,
  /** A deploy waits this long for a majority of the managers to have a fileset. */
  fileset_replicate_ms: 5 * 60_000,
  /**
   * The size of the seed record in a backup. That record lists the files that were seeded into the volume. It may be
   * larger than a manifest, because it keeps entries of earlier versions for files in conflict, and lists some paths
   * twice.
   */
  seed_bytes_max: 64 * 1024 * 1024,
  /** A node checks this often whether a task has written to the project's files, until it finds a write. */
  seed_watch_ms: 5000,
  /** A node that cannot update the files of running tasks tries again after this time. */
  seed_retry_ms: 10_000,
} as const;
