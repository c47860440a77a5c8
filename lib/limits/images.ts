/** Limits of images on the nodes. */
export const images = {
  /**
   * Milliseconds without any progress of a pull. Pauses of registries and disks, and unpacking large layers, are
   * shorter.
   */
  engine_pull_silence_ms: 600_000,
  /**
   * Free space on the disk with the engine's images; the smaller value counts. Below that, a node removes images of
   * earlier versions. An update pulls an image of some gigabytes besides the old one, and a large disk with a tenth of
   * it free is not full.
   */
  images_free_share: 0.15,
  images_free_bytes: 20e9,
  /** Milliseconds that Docker Hub gets to answer swarmd. A firewall may let only the engine's proxy through. */
  hub_answer_ms: 10_000,
  /**
   * Milliseconds without checks for newer images after a registry has reported too many requests. The pause doubles
   * while that continues, up to the six hours over which Docker Hub counts.
   */
  registry_pause_ms_first: 3_600_000,
  registry_pause_ms_max: 21_600_000,
  /** Milliseconds for a node to say which images it has. The first tasks with a new image wait that long at most. */
  image_inspect_ms: 10_000,
  /** Bytes of a node's answer about an image. Real ones have a few thousand. */
  image_answer_bytes_max: 4 * 1024 * 1024,
  /** Layers of an image. No engine runs one with more. */
  image_layers_max: 128,
  /** Files in the archive of an image. An image has at most 127 layers, and each has up to three files. */
  image_archive_files_max: 4096,
  /** Images whose content a node remembers, so that a deploy does not make it read them again. */
  image_contents_max: 200,
  /** Bytes of the manifest in such an archive. A real one has about a hundred for each layer. */
  image_manifest_bytes_max: 1024 * 1024,
  /** Bytes of the extended headers of one entry in a tar file. Engines allow as many. */
  tar_header_bytes_max: 1024 * 1024,
  /** Images that the leader copies to nodes at once. They share its network with raft and the agents' sessions. */
  image_copies_max: 2,
  /** Milliseconds for one such copy: enough for 20 GB at 50 Mbit/s. */
  image_copy_ms: 3_600_000,
  /** Milliseconds before a failed copy is repeated. The pause doubles, since a full disk stays full for a while. */
  image_retry_ms_first: 10_000,
  image_retry_ms_max: 3_600_000,
} as const;
