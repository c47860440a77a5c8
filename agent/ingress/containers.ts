/**
 * Keeps one HAProxy container serving, with the desired image. It owns the containers with OWNER_LABEL. To "retire" a
 * container is to stop it gracefully.
 *
 * A serving container is never stopped before its successor serves, unless the container hangs or no proxy is desired.
 */
import { sleep, type Millis } from '../../lib/clock.js';
import { messageOf, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { resolvesWithin, unlessAborted } from '../../lib/within.js';
import { Images } from '../task/images.js';
import { readFailure } from './answers.js';
import { proxyConfig } from './container-config.js';
import { createProxyContainer } from './create-container.js';
import type { ProxyFolder } from './folder.js';
import { proxyContainers, type ProxyContainer, type ProxyHost, type ProxyImage } from './host.js';
import { assertPortsFree } from './obstacles.js';

const STARTED_POLL: Millis = 50;
const LAST_LINES = { follow: false, tail: 30, since: '', stdout: true, stderr: true };

/** What the container manager needs from the component that sends commands to HAProxy. */
export interface Processes {
  /** Prepares the folder that the containers mount. */
  prepare(): Promise<void>;
  /**
   * Writes the configuration files, and keeps them unchanged while `start` runs. `start` gets a function to check
   * whether its container serves.
   */
  load(start: (serves: Processes['serves']) => Promise<void>): Promise<void>;
  serves(number: number): Promise<boolean>;
}

export class Containers {
  readonly #host: ProxyHost;
  readonly #folder: ProxyFolder;
  readonly #processes: Processes;
  readonly #onRemoved: () => void;
  readonly #images: Images;
  /** The grace period of each container that is being stopped, by container id. */
  readonly #stopping = new Map<string, Millis>();
  #image = '';

  /** `onRemoved` is called when a retired container has been removed. */
  constructor(host: ProxyHost, folder: ProxyFolder, processes: Processes, onRemoved: () => void) {
    this.#host = host;
    this.#folder = folder;
    this.#processes = processes;
    this.#onRemoved = onRemoved;
    this.#images = new Images(host.engine, host.clock);
  }

  /** The image of the container that was last seen serving. */
  get image(): string {
    return this.#image;
  }

  /** The signal `pulling` aborts the wait for an image, and `stop` aborts all waits. */
  async serve(wanted: ProxyImage, signals: { pulling: AbortSignal; stop: AbortSignal }): Promise<void> {
    const all = await proxyContainers(this.#host);
    let serving = await this.#keepOne(all, signals.stop);
    this.#image = serving?.image ?? '';
    if (serving?.image === wanted.image) return;
    if (!serving) await assertPortsFree(this.#host.commands);
    await this.#processes.prepare();
    let number = all[0]?.number ?? 0;
    const launch = async ({ image, pin }: ProxyImage): Promise<ProxyContainer> => {
      const container = await this.#create({ number: ++number, image, pin }, signals.pulling);
      await this.#start(container, signals.stop);
      this.#image = image;
      return container;
    };
    // After a reboot, the image that served before is started first, since the desired image may never arrive.
    const former = all.at(-1) ?? wanted;
    if (!serving && former.image !== wanted.image)
      serving = await launch(former).catch((error: unknown) => {
        this.#host.log.warn(
          { image: former.image, err: messageOf(error) },
          'cannot start the proxy with its former image',
        );
        return undefined;
      });
    await launch(wanted);
    if (serving) await this.#retire(serving, limits.proxy_old_worker_ms);
  }

  /** Retires all containers. Returns true if there were none. */
  async retireAll(): Promise<boolean> {
    const all = await proxyContainers(this.#host);
    for (const container of all) await this.#retire(container, limits.route_drain_ms);
    this.#image = '';
    return all.length === 0;
  }

  /** A successor could not take over the ports of a hung container, so the hung container must be removed first. */
  async kill(number: number): Promise<void> {
    const container = (await proxyContainers(this.#host)).find((one) => one.number === number);
    if (container) await this.#remove(container);
  }

  /** Returns the newest container that serves. Removes newer ones, and retires older ones. */
  async #keepOne(all: readonly ProxyContainer[], stop: AbortSignal): Promise<ProxyContainer | undefined> {
    let kept: ProxyContainer | undefined;
    for (const container of all) {
      if (kept || this.#folder.isRetired(container.number)) await this.#retire(container, limits.proxy_old_worker_ms);
      else if (await this.#comesUp(container, (number) => this.#processes.serves(number), stop)) kept = container;
      else await this.#remove(container);
    }
    return kept;
  }

  async #create(wanted: Omit<ProxyContainer, 'id'>, pulling: AbortSignal): Promise<ProxyContainer> {
    const { engine } = this.#host;
    const config = proxyConfig(this.#host, wanted);
    await this.#folder.removeSocket(wanted.number); // left by a container that somebody else has removed
    const { id } = await createProxyContainer({ engine, images: this.#images, signal: pulling }, config, wanted.pin);
    return { ...wanted, id };
  }

  /** Throws PROXY_FAILED, or the error of the engine. */
  async #start(container: ProxyContainer, stop: AbortSignal): Promise<void> {
    const { engine, clock, log } = this.#host;
    const { id, image } = container;
    try {
      await this.#processes.load(async (serves) => {
        const started = unlessAborted(engine.startContainer(id), stop);
        const isStarted = await resolvesWithin(clock, limits.proxy_start_ms, started);
        if (isStarted && (await this.#comesUp(container, serves, stop))) return;
        throw swarmError('PROXY_FAILED', { image, detail: await this.#lastWords(id, stop) });
      });
      log.info({ image }, 'the proxy serves');
    } catch (error) {
      if (!stop.aborted) await this.#remove(container);
      throw error;
    }
  }

  async #comesUp({ id, number }: ProxyContainer, serves: Processes['serves'], stop: AbortSignal): Promise<boolean> {
    const { engine, clock } = this.#host;
    const deadline = clock.monotonic() + limits.proxy_start_ms;
    let first: number | undefined;
    while (!(await serves(number))) {
      const { pid } = await engine.inspectContainer(id);
      first ??= pid;
      if (pid === 0 || pid !== first || clock.monotonic() >= deadline) return false;
      await sleep(clock, STARTED_POLL, stop);
    }
    return true;
  }

  async #lastWords(id: string, stop: AbortSignal): Promise<string> {
    const lines: string[] = [];
    try {
      for await (const batch of this.#host.engine.logs(id, LAST_LINES, stop))
        lines.push(...batch.map(({ data }) => data.toString()));
    } catch (error) {
      return `its log cannot be read: ${messageOf(error)}`;
    }
    return readFailure(lines.join('\n')) ?? 'it does not answer';
  }

  /** The container closes its ports at once, and exits when its last connection closes, or after `grace`. */
  async #retire(container: ProxyContainer, grace: Millis): Promise<void> {
    const { engine, log } = this.#host;
    const { id, number } = container;
    if ((this.#stopping.get(id) ?? Infinity) <= grace) return;
    this.#stopping.set(id, grace);
    await this.#folder.retire(number);
    void engine
      .stopContainer(id, grace)
      .then(() => this.#remove(container))
      .then(
        () => this.#onRemoved(),
        (error: unknown) => log.warn({ err: messageOf(error) }, 'cannot remove an old container of the proxy'),
      )
      .finally(() => this.#stopping.delete(id));
  }

  async #remove({ id, number }: ProxyContainer): Promise<void> {
    await this.#host.engine.removeContainer(id);
    await this.#folder.removeSocket(number);
  }
}
