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
  /**
   * Milliseconds that a built image stays after it has arrived or was asked about, though nothing needs it. Its deploy
   * is stored only when all images have reached all nodes, which may take as long as `image_copy_ms`.
   */
  built_image_grace_ms: 7_200_000,
  /** The same for the last image of a service that is gone or was never stored. Its next upload reuses the layers. */
  built_image_last_ms: 86_400_000,
  /** Milliseconds between two looks at a node's builds while nothing changes. They find those of deploys that broke off. */
  built_image_look_ms: 21_600_000,
  /** Milliseconds that Docker Hub gets to answer swarmd. A firewall may let only the engine's proxy through. */
  hub_answer_ms: 10_000,
  /** The same while a command waits, which must also leave time for the engine's request. */
  hub_lookup_ms: 5_000,
  /** Nodes that are asked for a pulled image, the most likely first. Each takes a tunnel. */
  image_sources_max: 24,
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
  /** Nodes that the command asks for their images at a time. Each takes a connection, and sshd allows ten. */
  nodes_asked_max: 6,
  /** Facts about layers that the command keeps on the user's disk: two for each layer, and 170 bytes for each. */
  layer_cache_entries_max: 4000,
  /** Bytes of the manifest in such an archive. A real one has about a hundred for each layer. */
  image_manifest_bytes_max: 1024 * 1024,
  /** Bytes of the extended headers of one entry in a tar file. Engines allow as many. */
  tar_header_bytes_max: 1024 * 1024,
  /** Bytes of a configuration that a manager keeps in memory, for as many images. Real ones have up to 30,000. */
  image_config_kept_bytes_max: 256 * 1024,
  /** Bytes of a manager's catalog, from which on it takes only images that are needed. That is some thousand images. */
  image_catalog_bytes_max: 32 * 1024 * 1024,
  /** Milliseconds that a task waits for a new copy of an image that was removed from its node. */
  image_regain_ms: 600_000,
  /** Names that one image gets in one request: one for each service with the same build. */
  image_names_max: 500,
  /** Nodes that get an image in one request. */
  image_load_nodes_max: 10_000,
  /**
   * A manager's store of layers takes this share of its disk at most, and leaves as much free. On a large disk, the
   * bytes count: they hold some dozen large images, and leave room for any raft log.
   */
  layers_disk_share: 0.1,
  layers_bytes_max: 20e9,
  layers_free_bytes: 5e9,
  /** Layers in that store. A manager lists them when it starts. */
  layers_max: 2_000,
  /** Milliseconds after its last use for which a layer is kept. A stack that rests longer is read from the engine. */
  layers_keep_ms: 30 * 86_400_000,
  /** Milliseconds after its last use in which a layer does not give way to a new one: the time of a slow upload. */
  layers_in_use_ms: 1_800_000,
  /** Milliseconds between looks at the free space while the store has layers. */
  layers_clean_ms: 60_000,
  /** Bytes left to upload from which nodes load the finished layers meanwhile. Fewer arrive before an extra load ends. */
  preload_bytes_min: 4e6,
  /** Nodes that get an image from a manager at once. They share its network with raft and the agents' sessions. */
  image_copies_max: 4,
  /** Milliseconds for one such copy: enough for 20 GB at 50 Mbit/s. */
  image_copy_ms: 3_600_000,
  /** Milliseconds before a failed copy is repeated. The pause doubles, since a full disk stays full for a while. */
  image_retry_ms_first: 10_000,
  image_retry_ms_max: 3_600_000,
} as const;
