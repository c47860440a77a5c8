/**
 * Serves uploads of images to this manager (the protocol is in model/image/layers.ts). A client asks which layers are
 * missing, sends them, and then has the image loaded on the nodes. An image that a deploy has built belongs to a stack,
 * which follows from its name. Layers are stored per stack, so a user who is restricted to some stacks cannot use the
 * layers of others.
 */
import type { Clock } from '../../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import type { Random } from '../../../lib/random.js';
import { findRestrictedHolder } from '../../../model/access/roles.js';
import type { ClusterCall, AccessChecker, ImageUploads } from '../../../model/cluster-api.js';
import type {
  LoadLayersRequest,
  PreloadLayersRequest,
  MissingLayersRequest,
  NodeLoadResult,
} from '../../../model/image/layers.js';
import { buildPartialImageConfig, formatPartialImageName } from '../../../model/image/partial.js';
import { getImageStack, type LayerSupply } from './supply.js';

interface Options {
  /** Transfers layers between this manager's layer store and the engines of nodes. */
  layerSupply: LayerSupply;
  /**
   * Returns the checker for users who are restricted to some stacks. A "holder" is the user who holds a client
   * certificate or a sign-in to the web UI.
   */
  holders: () => Pick<AccessChecker, 'checkImageName'>;
  clock: Clock;
  random: Random;
}

type LoadOnNode = (node: string, signal: AbortSignal) => Promise<void>;

export class LayerUploads implements ImageUploads {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  /**
   * Returns the layers that the client must send. First copies into the manager's layer store those that this manager's
   * own engine already has.
   */
  async listMissing({ image, layers }: MissingLayersRequest, call: ClusterCall): Promise<string[]> {
    const { layerSupply } = this.#options;
    const { nodeId, log } = layerSupply.options;
    const stack = this.#authorizeStack(image, call);
    const missingLayers = layerSupply.listMissingLayers(stack, layers);
    if (missingLayers.length === 0) return [];
    const stacks = findRestrictedHolder(call.caller)?.stacks;
    try {
      await layerSupply.withNode(nodeId, call.signal, async (localEngine) => {
        const { present, image: id } = await localEngine.findPresentLayers({ layers, ...(stacks && { stacks }) });
        const wanted = layers.slice(0, present).filter((layer) => missingLayers.includes(layer));
        if (wanted.length > 0) await layerSupply.fetch(localEngine, id, stack, wanted);
      });
    } catch (error) {
      call.signal.throwIfAborted();
      log.info({ image, reason: getErrorMessage(error) }, "the layers in this manager's engine cannot be used");
    }
    return layerSupply.listMissingLayers(stack, layers);
  }

  async receive(
    { image, id }: { image: string; id: string },
    gzipped: AsyncIterable<Buffer>,
    call: ClusterCall,
  ): Promise<void> {
    const { layers } = this.#options.layerSupply.options;
    const actualId = await layers.add(this.#authorizeStack(image, call), gzipped, (actualId) => actualId === id);
    if (actualId !== id) throw swarmError('LAYER_NOT_AS_NAMED', { layer: id, found: actualId });
  }

  /** Loads the lowest `count` layers on the nodes as a temporary image, while the client still uploads the others. */
  async preload(
    { image, config, count, nodes }: PreloadLayersRequest,
    call: ClusterCall,
    onNode: (result: NodeLoadResult) => void,
  ): Promise<void> {
    const { layerSupply, random } = this.#options;
    const layers = layerSupply.requireLayers(this.#authorizeStack(image, call), config, count);
    const ids = layers.map(({ bytes }) => bytes);
    const partial = {
      names: [formatPartialImageName(generateId(random))],
      config: buildPartialImageConfig(config, ids),
      layers,
    };
    await this.#loadOnNodes(nodes, call, onNode, (node, signal) => layerSupply.preload(node, partial, signal));
  }

  async load(
    { names, config, nodes }: LoadLayersRequest,
    call: ClusterCall,
    onNode: (result: NodeLoadResult) => void,
  ): Promise<void> {
    const stacks = new Set(names.map(({ name }) => this.#authorizeStack(name, call)));
    if (stacks.size !== 1)
      throw swarmError('BODY_UNREADABLE', { problem: 'an image needs at least one name, and all of one stack' });
    const { layerSupply } = this.#options;
    const image = layerSupply.assemble(names, config, { isTrusted: !findRestrictedHolder(call.caller) });
    await this.#loadOnNodes(nodes, call, onNode, (node, signal) => layerSupply.load(node, image, signal));
  }

  async #loadOnNodes(
    nodes: readonly string[],
    call: ClusterCall,
    onNode: (result: NodeLoadResult) => void,
    load: LoadOnNode,
  ): Promise<void> {
    await mapConcurrently([...new Set(nodes)], limits.image_copies_max, async (node) => {
      if (!call.signal.aborted) onNode(await this.#loadOnNode(node, load, call));
    });
  }

  async #loadOnNode(node: string, load: LoadOnNode, { signal }: ClusterCall): Promise<NodeLoadResult> {
    const { clock } = this.#options;
    const timeout = new AbortController();
    const cancel = clock.after(limits.image_copy_ms, () =>
      timeout.abort(swarmError('CANCELLED', { why: TIMEOUT_MESSAGE })),
    );
    try {
      await load(node, AbortSignal.any([signal, timeout.signal]));
      return { node };
    } catch (error) {
      return { node, error: getErrorMessage(timeout.signal.reason ?? error) };
    } finally {
      cancel();
    }
  }

  /**
   * Checks that the caller may use the image's name, and returns the stack to which the image belongs. Throws
   * STACK_REFUSED, UNCONFINED.
   */
  #authorizeStack(image: string, { caller }: ClusterCall): string {
    const holder = findRestrictedHolder(caller);
    if (holder) this.#options.holders().checkImageName(holder, image);
    return getImageStack(image);
  }
}

const TIMEOUT_MESSAGE = `the node has not loaded the image in ${limits.image_copy_ms / 60_000} minutes`;
