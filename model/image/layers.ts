/**
 * How an image gets into the cluster layer by layer, in three requests to the Docker API of a manager:
 *
 * 1. `POST /swarm/layers/missing` with a `LayersQuestion`. The answer is `{"missing": [ID…]}`.
 * 2. `PUT /swarm/layers/ID?image=NAME` for each of those. The body is the layer's tar file in gzip.
 * 3. `POST /swarm/layers/load` with a `LayersLoad`. The answer has a `NodeLoaded` in each line, and empty lines.
 *
 * During step 2, `POST /swarm/layers/preload` with a `LayersPreload` gives nodes the finished layers. It is optional,
 * and is answered like step 3. Managers before 0.15.0 refuse it.
 *
 * The id of a layer is the digest of its tar file, as in `rootfs.diff_ids` of the image's configuration.
 */

export const LAYERS_PATH = '/swarm/layers';

export const isLayerId = (text: string): boolean => /^sha256:[0-9a-f]{64}$/.test(text);

export interface LayersQuestion {
  /** A name that the image will have. Only its stack counts, so the tag may be any. */
  image: string;
  /** The ids of all its layers, the lowest first. */
  layers: readonly string[];
}

export interface ImageName {
  /** With a tag. */
  name: string;
  /** Only for a built image with several platforms: see `multiTag` in built.ts. */
  variants?: string | undefined;
}

export interface LayersLoad {
  /** All are built images of one stack, or none is a built image. */
  names: readonly ImageName[];
  /** The configuration for one platform, exactly as `docker save` writes it. */
  config: string;
  /** The ids of the nodes that get the image. */
  nodes: readonly string[];
}

export interface LayersPreload extends Pick<LayersQuestion, 'image'>, Pick<LayersLoad, 'config' | 'nodes'> {
  /** How many of the lowest layers the nodes get. */
  count: number;
}

export interface NodeLoaded {
  node: string;
  /** Why the node has not got the image. */
  error?: string;
}
