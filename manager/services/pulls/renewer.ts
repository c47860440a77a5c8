/**
 * The leader's loop that moves the pin of a system image to the digest that its tag has now, when a user asks for that.
 * The loop's keys are images, as the settings name them.
 *
 * - Watches: `SystemImage.renewal`, and the status of the proxies.
 * - Writes: each step of the renewal, so that a new leader continues it. The pin itself changes last, so a node that
 *   joins or returns meanwhile gets no image that has not served.
 */
import { formatRfc3339, MINUTE, SECOND, type Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { raceWithAbort } from '../../../lib/timeout.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { findSystemImage, isBeingRenewed, listUsedSystemImages } from '../../../model/image/system-images.js';
import { getNodeName } from '../../../model/node/name.js';
import { getProxyImage, runsProxy } from '../../../model/route/settings.js';
import { makeImageRenewal } from '../../../proto/blank.js';
import type { ImageRenewal } from '../../../proto/gen/swarm/v1/ImageRenewal.js';
import type { SystemImage } from '../../../proto/gen/swarm/v1/SystemImage.js';
import type { Node } from '../../../proto/types.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { queryRegistry, type ImageRegistry } from '../images/digests.js';
import { isReadyManager, type ImageSources } from './sources.js';
import { patchSystemImage } from './system-image-writes.js';

/** How long a new proxy must serve before the next one is replaced. */
const MIN_HEALTHY_TIME: Millis = 5 * SECOND;
/** Longer than a node waits for the start of a proxy, so that the node's own reason arrives first. */
const HEALTHY_DEADLINE: Millis = limits.proxy_start_ms + MINUTE;

interface Options extends LoopOptions {
  registry: ImageRegistry;
  sources: ImageSources;
}

type RenewingImage = SystemImage & { renewal: ImageRenewal };

const hasProxy = (node: Node): boolean => runsProxy(node) && node.status.state !== 'down';

/** A proxy that does not serve has no visitors to protect, and gets the new pin at the end, as a down node does. */
function awaitsReplacement(node: Node, { renewal, node_pins }: RenewingImage): boolean {
  const proxy = node.description?.proxy;
  return hasProxy(node) && proxy?.state === 'serving' && ![proxy.image, node_pins[node.id]].includes(renewal.pin);
}

/** While a new container fails to start, the old one keeps serving, and the node reports the reason as a problem. */
function assessNewProxy(node: Node, { pin, former_problem }: ImageRenewal): 'healthy' | 'pending' | 'failed' {
  const proxy = node.description?.proxy;
  if (!proxy) return 'pending';
  if (proxy.state === 'failed') return 'failed';
  const hasNewProblem = proxy.problem !== '' && proxy.problem !== former_problem;
  if (proxy.image !== pin) return hasNewProblem ? 'failed' : 'pending';
  return proxy.state === 'serving' && !hasNewProblem ? 'healthy' : 'pending';
}

export class SystemImageRenewer extends KeyedLoop<Options> {
  readonly name = 'system-image-renewer';
  /** The times of the proxy that is being replaced. A new leader measures them again. */
  #replacement: { deadline: Millis; healthySince?: Millis | undefined } | undefined;

  protected enqueueAll(): void {
    this.#replacement = undefined;
    this.#enqueueRenewals();
  }
  protected readonly watches: StoreEventHandlers = {
    cluster: () => this.#enqueueRenewals(),
    node: () => this.#enqueueRenewals(),
  };
  #enqueueRenewals(): void {
    for (const pinned of this.options.store.view.cluster()?.system_images ?? [])
      if (isBeingRenewed(pinned)) this.enqueue(pinned.image);
  }

  protected async reconcile(image: string): Promise<void> {
    const { view } = this.options.store;
    const pinned = findSystemImage(view.cluster(), image);
    if (!pinned?.renewal || !isBeingRenewed(pinned)) return;
    const renewing = { ...pinned, renewal: pinned.renewal };
    if (!listUsedSystemImages(view).includes(image)) return this.#fail(renewing, 'the image is no longer in use');
    if (renewing.renewal.pin === '') return this.#prepare(renewing);
    if (renewing.renewal.node_id !== '') return this.#awaitNewProxy(renewing);
    const isProxyImage = image === getProxyImage(view.cluster());
    const nodes = isProxyImage ? [...view.nodes.values()].filter((node) => awaitsReplacement(node, renewing)) : [];
    const [next] = nodes.sort((a, b) => getNodeName(a).localeCompare(getNodeName(b)));
    return next ? this.#replaceProxy(renewing, next) : this.#finish(renewing);
  }

  /** Resolves the tag, and gets its image onto the managers, which supply the nodes that cannot pull it. */
  async #prepare(renewing: RenewingImage): Promise<void> {
    const { store, clock } = this.options;
    const managers = [...store.view.nodes.values()].filter(isReadyManager);
    if (managers.length === 0) return; // their agents reconnect after an election
    const { image: pin, reason } = await this.jobs.run((signal) =>
      raceWithAbort(queryRegistry(this.options, renewing.image, ''), signal),
    );
    if (reason !== '') return this.#fail(renewing, `its registry does not provide it (${reason})`);
    let isOnAnyManager = false;
    for (const { id } of managers) if (await this.#supply(pin, id)) isOnAnyManager = true;
    await patchSystemImage(store, renewing, {
      renewal: makeImageRenewal({ pin, failure: isOnAnyManager ? '' : 'no manager can pull the new image' }),
      newer_pin: pin === renewing.pin ? '' : pin,
      checked_at: formatRfc3339(clock.now()),
    });
  }

  async #replaceProxy(renewing: RenewingImage, node: Node): Promise<void> {
    const { store } = this.options;
    const isReady = (): boolean => store.view.nodes.get(node.id)?.status.state === 'ready';
    // A node that is neither ready nor down, as after an election, soon becomes one of the two.
    if (!isReady()) return;
    if (!(await this.#supply(renewing.renewal.pin, node.id))) {
      if (isReady()) await this.#fail(renewing, `node ${getNodeName(node)} cannot get the new image`);
      return;
    }
    this.#replacement = undefined;
    const former_problem = store.view.nodes.get(node.id)?.description?.proxy?.problem ?? '';
    await patchSystemImage(store, renewing, { renewal: { ...renewing.renewal, node_id: node.id, former_problem } });
  }

  async #awaitNewProxy(renewing: RenewingImage): Promise<void> {
    const { store, clock } = this.options;
    const { image, renewal, node_pins } = renewing;
    const node = store.view.nodes.get(renewal.node_id);
    const betweenNodes = makeImageRenewal({ pin: renewal.pin });
    if (!node || !hasProxy(node)) return patchSystemImage(store, renewing, { renewal: betweenNodes });
    if (node.status.state !== 'ready') return void (this.#replacement = undefined);

    const now = clock.monotonic();
    const replacement = (this.#replacement ??= { deadline: now + HEALTHY_DEADLINE });
    const health = assessNewProxy(node, renewal);
    if (health === 'healthy') {
      const provenAt = (replacement.healthySince ??= now) + MIN_HEALTHY_TIME;
      if (now < provenAt) return this.enqueueAfter(image, provenAt - now);
      const renewedNodes = { ...node_pins, [node.id]: renewal.pin };
      return patchSystemImage(store, renewing, { renewal: betweenNodes, node_pins: renewedNodes });
    }
    replacement.healthySince = undefined;
    if (health === 'pending' && now < replacement.deadline) return this.enqueueAfter(image, replacement.deadline - now);
    const reason = node.description?.proxy?.problem || 'its proxy has not become healthy in time';
    return this.#fail(renewing, `the new image fails on node ${getNodeName(node)} (${reason})`);
  }

  #finish(renewing: RenewingImage): Promise<void> {
    const { pin } = renewing.renewal;
    return patchSystemImage(this.options.store, renewing, {
      pin,
      configs: pin === renewing.pin ? renewing.configs : [],
      is_renewed: true,
      newer_pin: '',
      node_pins: {},
      renewal: null,
    });
  }

  /** The node whose turn it was returns to its former image. The nodes before it keep the new one, which works there. */
  #fail(renewing: RenewingImage, reason: string): Promise<void> {
    const failure = truncateToBytes(reason, limits.status_text_bytes_max);
    const renewal = makeImageRenewal({ pin: renewing.renewal.pin, failure });
    return patchSystemImage(this.options.store, renewing, { renewal });
  }

  /** Returns whether the node has the image afterwards. */
  async #supply(pin: string, nodeId: string): Promise<boolean> {
    const { sources } = this.options;
    const imageOnNode = await this.jobs.run((signal) =>
      sources.pullOrCopySystemImage({ pin, configs: [] }, nodeId, signal),
    );
    return imageOnNode !== undefined;
  }
}
