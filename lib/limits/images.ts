/**
 * Limits for images on the nodes. Images are either pulled from a registry, or built: the CLI (`swarm stack deploy
 * --build`) builds them on the user's machine, and uploads them through a manager to the nodes, without a registry.
 * Managers keep the uploaded layers in a cache, and reach the nodes' engines through tunnels.
 */
export const imageLimits = {
  /**
   * A pull fails after this many milliseconds without progress. Stalls of registries and disks, and the unpacking of
   * large layers, take less.
   */
  engine_pull_silence_ms: 600_000,
  /**
   * The free space that a node tries to keep on the disk with the engine's images: this share of the disk, or this many
   * bytes, whichever is less. Below that, the node removes images of earlier versions. An update needs room for an
   * image of some gigabytes beside the old one. The byte limit keeps a large disk with a tenth free from counting as
   * full.
   */
  images_free_share: 0.15,
  images_free_bytes: 20e9,
  /**
   * Milliseconds for which an unused built image is kept after it has arrived or was queried. An image is unused at
   * first because its deploy is stored only when all images have reached all nodes, which may take as long as
   * `image_copy_ms`.
   */
  built_image_grace_ms: 7_200_000,
  /**
   * Milliseconds for which the last built image of a service is kept, if the service was removed or never created. The
   * service's next upload can then reuse the layers.
   */
  built_image_last_ms: 86_400_000,
  /**
   * Milliseconds between two checks of a node's built images while nothing changes. The checks find the images of
   * interrupted deploys.
   */
  built_image_look_ms: 21_600_000,
  /**
   * Milliseconds that Docker Hub gets to answer a direct request from swarmd. The answer may never come, since a
   * firewall may allow only traffic through the engine's HTTP proxy.
   */
  hub_answer_ms: 10_000,
  /**
   * The same timeout while a CLI command is waiting. It is shorter, to leave time for asking through the engine
   * afterwards.
   */
  hub_lookup_ms: 5_000,
  /** Images whose configuration a manager downloads for one plan. Docker Hub counts each as a pull. */
  image_lookups_max: 20,
  /** How many nodes are asked for their copy of a pulled image, the most likely first. Each needs a tunnel. */
  image_sources_max: 24,
  /**
   * Milliseconds without checks for newer images after a registry has reported too many requests. The delay doubles
   * while that continues, up to the six hours over which Docker Hub counts.
   */
  registry_pause_ms_first: 3_600_000,
  registry_pause_ms_max: 21_600_000,
  /** Milliseconds for a node to say which images it has. The first tasks with a new image wait that long at most. */
  image_inspect_ms: 10_000,
  /** Bytes of a node's answer about an image. Real answers have a few thousand. */
  image_answer_bytes_max: 4 * 1024 * 1024,
  /** Layers of an image. No engine runs an image with more. */
  image_layers_max: 128,
  /** Files in the archive of an image. An image has at most 127 layers, and each has up to three files. */
  image_archive_files_max: 4096,
  /** Images whose content a node remembers, so that a deploy does not make it read them again. */
  image_contents_max: 200,
  /** Nodes that the CLI asks for their images at a time. Each needs a connection, and sshd allows ten. */
  nodes_asked_max: 6,
  /** Entries in the CLI's layer cache on the user's disk. Each layer has two entries of 170 bytes. */
  layer_cache_entries_max: 4000,
  /** Bytes of a manifest in an image archive, or of a document from a registry. Real ones have up to 30,000. */
  image_manifest_bytes_max: 1024 * 1024,
  /** Bytes of the extended headers of one entry in a tar file. Engines allow as many. */
  tar_header_bytes_max: 1024 * 1024,
  /** Bytes of one image configuration that a manager keeps in memory. Real configurations have up to 30,000. */
  image_config_kept_bytes_max: 256 * 1024,
  /**
   * Bytes of a manager's "catalog": the configurations of the images whose layers it caches. Above this size, it
   * accepts only images that are needed. The size is enough for a few thousand images.
   */
  image_catalog_bytes_max: 32 * 1024 * 1024,
  /** Milliseconds that a task waits for a new copy of an image that was removed from its node. */
  image_regain_ms: 600_000,
  /** Names that one image gets in one request: one for each service with the same build. */
  image_names_max: 500,
  /** Nodes that receive an image in one request. */
  image_load_nodes_max: 10_000,
  /**
   * A manager's layer cache uses at most this share of its disk, and leaves the same share free. On a large disk, the
   * byte limits apply: they hold a few dozen large images, and leave room for any raft log.
   */
  layers_disk_share: 0.1,
  layers_bytes_max: 20e9,
  layers_free_bytes: 5e9,
  /** Layers in the layer cache. A manager lists them when it starts. */
  layers_max: 2_000,
  /**
   * Milliseconds for which a cached layer is kept after its last use. After that, the layers of a stack are read from
   * the engine.
   */
  layers_keep_ms: 30 * 86_400_000,
  /**
   * Milliseconds after its last use during which a cached layer is not evicted for a new one. That covers a slow
   * upload.
   */
  layers_in_use_ms: 1_800_000,
  /** Milliseconds between two checks of the free space while the layer cache is not empty. */
  layers_clean_ms: 60_000,
  /**
   * During an upload, nodes start to load the layers that have already arrived, but only if at least this many bytes
   * are still to come. A smaller remainder would arrive before that early load had finished, so it would save no time.
   */
  preload_bytes_min: 4e6,
  /** Nodes that get an image from a manager at once. They share its network with raft and the agents' sessions. */
  image_copies_max: 4,
  /** Milliseconds for one copy of an image to a node: enough for 20 GB at 50 Mbit/s. */
  image_copy_ms: 3_600_000,
  /** Milliseconds before a failed copy is retried. The delay doubles, since a full disk stays full for a while. */
  image_retry_ms_first: 10_000,
  image_retry_ms_max: 3_600_000,
} as const;
