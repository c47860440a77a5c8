/**
 * Serves uploads of images to this manager (the protocol is in model/image/layers.ts). A client asks which layers are
 * missing, sends them, and then has the image loaded on the nodes. Layers are stored per stack, so a user who is
 * restricted to some stacks cannot use the layers of others.
 */
import type { Clock } from '../../../lib/clock.js';
import { messageOf, swarmError } from '../../../lib/errors.js';
import { newId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import type { Random } from '../../../lib/random.js';
import { limitedHolder } from '../../../model/access/roles.js';
import type { Call, Holders, ImageUploads } from '../../../model/cluster-api.js';
import type { LayersLoad, LayersPreload, LayersQuestion, NodeLoaded } from '../../../model/image/layers.js';
import { partialConfig, partialName } from '../../../model/image/partial.js';
import { stackOf, type LayerSupply } from './supply.js';

interface Options {
  supply: LayerSupply;
  holders: () => Pick<Holders, 'checkImageName'>;
  clock: Clock;
  random: Random;
}

type Copy = (node: string, signal: AbortSignal) => Promise<void>;

export class LayerUploads implements ImageUploads {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  async missing({ image, layers }: LayersQuestion, call: Call): Promise<string[]> {
    const { supply } = this.#options;
    const { nodeId, log } = supply.options;
    const stack = this.#checkedStack(image, call);
    const lacking = supply.lacking(stack, layers);
    if (lacking.length === 0) return [];
    const stacks = limitedHolder(call.caller)?.stacks;
    try {
      await supply.on(nodeId, call.signal, async (own) => {
        const { present, image: id } = await own.layers({ layers, ...(stacks && { stacks }) });
        const wanted = layers.slice(0, present).filter((layer) => lacking.includes(layer));
        if (wanted.length > 0) await supply.fetch(own, id, stack, wanted);
      });
    } catch (error) {
      call.signal.throwIfAborted();
      log.info({ image, reason: messageOf(error) }, "the layers in this manager's engine cannot be used");
    }
    return supply.lacking(stack, layers);
  }

  async receive(
    { image, id }: { image: string; id: string },
    gzipped: AsyncIterable<Buffer>,
    call: Call,
  ): Promise<void> {
    const { layers } = this.#options.supply.options;
    const found = await layers.add(this.#checkedStack(image, call), gzipped, (found) => found === id);
    if (found !== id) throw swarmError('LAYER_NOT_AS_NAMED', { layer: id, found });
  }

  async preload(
    { image, config, count, nodes }: LayersPreload,
    call: Call,
    onNode: (end: NodeLoaded) => void,
  ): Promise<void> {
    const { supply, random } = this.#options;
    const layers = supply.layersOf(this.#checkedStack(image, call), config, count);
    const ids = layers.map(({ bytes }) => bytes);
    const partial = { names: [partialName(newId(random))], config: partialConfig(config, ids), layers };
    await this.#toEach(nodes, call, onNode, (node, signal) => supply.preload(node, partial, signal));
  }

  async load({ names, config, nodes }: LayersLoad, call: Call, onNode: (end: NodeLoaded) => void): Promise<void> {
    const stacks = new Set(names.map(({ name }) => this.#checkedStack(name, call)));
    if (stacks.size !== 1)
      throw swarmError('BODY_UNREADABLE', { problem: 'an image needs at least one name, and all of one stack' });
    const { supply } = this.#options;
    const image = supply.assemble(names, config, { isTrusted: !limitedHolder(call.caller) });
    await this.#toEach(nodes, call, onNode, (node, signal) => supply.load(node, image, signal));
  }

  async #toEach(nodes: readonly string[], call: Call, onNode: (end: NodeLoaded) => void, copy: Copy): Promise<void> {
    await mapConcurrently([...new Set(nodes)], limits.image_copies_max, async (node) => {
      if (!call.signal.aborted) onNode(await this.#loadInto(node, copy, call));
    });
  }

  async #loadInto(node: string, copy: Copy, { signal }: Call): Promise<NodeLoaded> {
    const { clock } = this.#options;
    const late = new AbortController();
    const cancel = clock.after(limits.image_copy_ms, () => late.abort(swarmError('CANCELLED', { why: TOO_SLOW })));
    try {
      await copy(node, AbortSignal.any([signal, late.signal]));
      return { node };
    } catch (error) {
      return { node, error: messageOf(late.signal.reason ?? error) };
    } finally {
      cancel();
    }
  }

  /**
   * Checks that the caller may use the image's name, and returns the stack to which the image belongs. Throws
   * STACK_REFUSED, UNCONFINED.
   */
  #checkedStack(image: string, { caller }: Call): string {
    const holder = limitedHolder(caller);
    if (holder) this.#options.holders().checkImageName(holder, image);
    return stackOf(image);
  }
}

const TOO_SLOW = `the node has not loaded the image in ${limits.image_copy_ms / 60_000} minutes`;
