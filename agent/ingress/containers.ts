/**
 * Keeps one container of the proxy serving, with the wanted image.
 *
 * Owns: the containers with OWNER_LABEL. Never: stops one that serves before its successor does, unless no proxy is
 * wanted, or it hangs.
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

/** What the containers need from the part that talks to HAProxy. */
export interface Processes {
  /** Makes the folder ready to be mounted. */
  prepare(): Promise<void>;
  /** Writes the files, and leaves them alone while `start` runs. That gets a way to see whether its container serves. */
  load(start: (serves: Processes['serves']) => Promise<void>): Promise<void>;
  serves(number: number): Promise<boolean>;
}

export class Containers {
  readonly #host: ProxyHost;
  readonly #folder: ProxyFolder;
  readonly #processes: Processes;
  readonly #onRemoved: () => void;
  readonly #images: Images;
  /** The time that each container was given to stop, by id. */
  readonly #stopping = new Map<string, Millis>();
  #image = '';

  /** `onRemoved`: called when a container that was told to stop is gone. */
  constructor(host: ProxyHost, folder: ProxyFolder, processes: Processes, onRemoved: () => void) {
    this.#host = host;
    this.#folder = folder;
    this.#processes = processes;
    this.#onRemoved = onRemoved;
    this.#images = new Images(host.engine, host.clock);
  }

  /** That of the container that was last seen to serve. */
  get image(): string {
    return this.#image;
  }

  /** `pulling`: ends the wait for an image. `stop`: ends all waits. */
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
    // After a reboot, the image that served before comes first. The wanted one may never arrive.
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

  /** Tells all containers to stop. Returns whether none is left. */
  async retireAll(): Promise<boolean> {
    const all = await proxyContainers(this.#host);
    for (const container of all) await this.#retire(container, limits.route_drain_ms);
    this.#image = '';
    return all.length === 0;
  }

  /** A successor could not take over the ports of a container that hangs, so that must go first. */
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
    await this.#folder.removeSocket(wanted.number); // of a container that somebody else has removed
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

  /** The container closes its ports at once, and ends with its last connection, or after `grace`. */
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
