/**
 * The protocol that uploads an image to the cluster layer by layer, in three requests to the Docker API of a manager:
 *
 * 1. `POST /swarm/layers/missing` with a `MissingLayersRequest`. The response is `{"missing": [ID…]}`.
 * 2. `PUT /swarm/layers/ID?image=NAME` for each missing layer. The body is the layer's gzipped tar file.
 * 3. `POST /swarm/layers/load` with a `LoadLayersRequest`. Each line of the response is a `NodeLoadResult`, or empty.
 *
 * During step 2, `POST /swarm/layers/preload` with a `PreloadLayersRequest` sends the finished layers to nodes. It is
 * optional, and has the same response as step 3.
 *
 * The id of a layer is the digest of its tar file, as in `rootfs.diff_ids` of the image's configuration.
 */

export const LAYERS_PATH = '/swarm/layers';

export const isLayerId = (text: string): boolean => /^sha256:[0-9a-f]{64}$/.test(text);

export interface MissingLayersRequest {
  /**
   * A name that the image will have. The name of an image that a deploy has built contains its stack, and the manager
   * stores layers by stack. So any tag will do.
   */
  image: string;
  /** The ids of all the image's layers, lowest first. */
  layers: readonly string[];
}

export interface ImageName {
  /** Includes a tag. */
  name: string;
  /** Only for a built multi-platform image: the image names of the single platforms, separated by commas. */
  variants?: string | undefined;
}

export interface LoadLayersRequest {
  /** Either all are names of images that deploys of one stack have built, or none is the name of such an image. */
  names: readonly ImageName[];
  /** The configuration for one platform, exactly as `docker save` writes it. */
  config: string;
  /** The ids of the nodes that get the image. */
  nodes: readonly string[];
}

export interface PreloadLayersRequest
  extends Pick<MissingLayersRequest, 'image'>, Pick<LoadLayersRequest, 'config' | 'nodes'> {
  /** How many of the lowest layers the nodes get. */
  count: number;
}

export interface NodeLoadResult {
  node: string;
  /** Why the node did not get the image. */
  error?: string;
}
