/**
 * The leader's loop that tells each node which of the images that deploys have built (`--build`) are still needed, so
 * that the node removes the others (agent/disk/built-images.ts). The loop's keys are node ids.
 *
 * - Watches: services, revisions and tasks with such images.
 * - Writes: nothing.
 */
import type { Millis } from '../../../lib/clock.js';
import { hasCode, getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { parseBuiltImageStack } from '../../../model/image/built.js';
import { toImageCopyName } from '../../../model/image/pulled.js';
import { withoutDigest } from '../../../model/image/reference.js';
import { listSystemImagePins } from '../../../model/image/system-images.js';
import { isTerminal } from '../../../model/task/state.js';
import type { ServiceSpec, TaskSpec } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import { getNodeDisplayName } from '../../rules/objects/levels.js';
import type { StoreView } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';

/** Combines the store writes of one deploy into one call per node. */
const DEBOUNCE: Millis = 10_000;
/** The delay after an election, when the leader has more urgent work, and after a call to a node has failed. */
const LONG_DELAY: Millis = 600_000;

const getImageName = ({ container_spec }: TaskSpec): string => withoutDigest(container_spec.image);
const isBuilt = (spec: TaskSpec): boolean => parseBuiltImageStack(getImageName(spec)) !== undefined;

/**
 * Returns the images that a task uses, or may use after a rollback. Any node may need them later. Besides built images,
 * this includes the extra tags that nodes give to pulled images (`toImageCopyName`), since those are named like built
 * images.
 */
export function listNeededBuiltImages(view: StoreView): string[] {
  const services = [
    ...[...view.services.values()].flatMap(({ spec, previous_spec }) => [spec, previous_spec ?? spec]),
    ...[...view.stackRevisions.values()].flatMap(({ services }) => services),
    ...[...view.serviceRevisions.values()].map(({ spec }) => spec),
  ];
  const images = new Set(services.map(({ task_template }) => getImageName(task_template)));
  for (const { spec, status } of view.tasks.values()) if (!isTerminal(status.state)) images.add(getImageName(spec));
  for (const { pulled_images } of view.services.values())
    for (const { name } of pulled_images) images.add(toImageCopyName(name));
  for (const pin of listSystemImagePins(view.cluster())) images.add(toImageCopyName(pin));
  return [...images].filter((image) => parseBuiltImageStack(image) !== undefined);
}

export class ImageCleaner extends KeyedLoop<LoopOptions & { callNode: CallNode }> {
  readonly name = 'image-cleaner';
  protected override readonly concurrency = 4;
  /** The cached result of `listNeededBuiltImages`. Undefined after an event that may have changed it. */
  #needed: string[] | undefined;

  protected enqueueAll(): void {
    this.#needed = undefined;
    this.#enqueueNodes(LONG_DELAY);
  }
  protected readonly watches: StoreEventHandlers = {
    node: ({ action, object }) => action === 'create' && this.enqueueAfter(object.id, LONG_DELAY),
    service: (event) =>
      this.#handleSpecChange([event.object.spec, ...(event.action === 'update' ? [event.old.spec] : [])]),
    stack_revision: ({ object }) => this.#handleSpecChange(object.services),
    cluster: () => (this.#needed = undefined),
    service_revision: ({ object }) => this.#handleSpecChange([object.spec]),
    task: ({ object }) => isBuilt(object.spec) && (this.#needed = undefined),
  };
  #handleSpecChange(specs: readonly ServiceSpec[]): void {
    this.#needed = undefined;
    if (specs.some(({ task_template }) => isBuilt(task_template))) this.#enqueueNodes(DEBOUNCE);
  }
  #enqueueNodes(delay: Millis): void {
    this.enqueueEach(this.options.store.view.nodes.values(), ({ id }) => this.enqueueAfter(id, delay));
  }

  /** The node's reply says in how many milliseconds it wants the next call (`again`). */
  protected async reconcile(id: string): Promise<void> {
    const { store, callNode, log } = this.options;
    const node = store.view.nodes.get(id);
    if (!node) return;
    if (node.status.state !== 'ready') return this.enqueueAfter(id, LONG_DELAY);
    const needed = (this.#needed ??= listNeededBuiltImages(store.view));
    try {
      const { again: nextCleanIn = Infinity } = await callNode(
        id,
        'image-clean',
        { needed },
        { signal: this.jobs.signal },
      );
      this.enqueueAfter(id, Math.min(Math.max(nextCleanIn, DEBOUNCE), limits.built_image_look_ms));
    } catch (error) {
      if (this.jobs.signal.aborted) return;
      const level = hasCode(error, 'ENGINE_REFUSED') ? 'warn' : 'debug';
      log[level](
        { node: getNodeDisplayName(node), reason: getErrorMessage(error) },
        'the node has not removed its old builds',
      );
      this.enqueueAfter(id, LONG_DELAY);
    }
  }
}
