/**
 * Keeps one container of the node's reverse proxy (HAProxy) serving, with the desired image. It owns the containers
 * with OWNER_LABEL. A container is identified by a sequence number (`number`), and its `pin` is its image's reference
 * by digest. To "retire" a container is to stop it gracefully.
 *
 * A serving container is never stopped before its successor serves, unless the container hangs or no proxy is desired.
 */
import { sleep, type Millis } from '../../lib/clock.js';
import { getErrorMessage, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { raceWithAbort, resolvesWithin } from '../../lib/timeout.js';
import type { ContainerConfig } from '../engine/engine.js';
import { ImageCoordinator } from '../task/images.js';
import { parseStartFailure } from './command-output.js';
import { createProxyContainer } from './create-container.js';
import type { ProxyFolder } from './folder.js';
import {
  formatProxyContainerName,
  IMAGE_LABEL,
  listProxyContainers,
  OWNER_LABEL,
  PIN_LABEL,
  type ProxyContainer,
  type ProxyHost,
  type ProxyImage,
} from './host.js';
import { assertPortsFree } from './obstacles.js';
import {
  BACKENDS_FILE,
  formatMasterSocketFile,
  getSharedFolder,
  MOUNTED_AT,
  SETTINGS_FILE,
  toContainerPath,
  WORKER_SOCKET,
} from './paths.js';

const START_POLL_INTERVAL: Millis = 50;
const LOG_TAIL_QUERY = { follow: false, tail: 30, since: '', stdout: true, stderr: true };

/** What the container manager needs from the component that sends commands to HAProxy. */
export interface HaproxyControl {
  /** Prepares the folder that the containers mount. */
  prepareFolder(): Promise<void>;
  /**
   * Writes the configuration files, and keeps them unchanged while `start` runs. `start` gets a function to check
   * whether its container serves.
   */
  writeFilesAndStart(start: (isContainerServing: HaproxyControl['isContainerServing']) => Promise<void>): Promise<void>;
  isContainerServing(number: number): Promise<boolean>;
}

export class ProxyContainerManager {
  readonly #host: ProxyHost;
  readonly #folder: ProxyFolder;
  readonly #haproxy: HaproxyControl;
  readonly #onRemoved: () => void;
  readonly #images: ImageCoordinator;
  /** The grace period of each container that is being stopped, by container id. */
  readonly #gracePeriods = new Map<string, Millis>();
  #image = '';

  /** `onRemoved` is called when a retired container has been removed. */
  constructor(host: ProxyHost, folder: ProxyFolder, haproxy: HaproxyControl, onRemoved: () => void) {
    this.#host = host;
    this.#folder = folder;
    this.#haproxy = haproxy;
    this.#onRemoved = onRemoved;
    this.#images = new ImageCoordinator(host.engine, host.clock);
  }

  /** The image of the container that was last seen serving. */
  get image(): string {
    return this.#image;
  }

  /**
   * Makes sure that a container with the desired image serves. The signal `pulling` aborts the wait for an image, and
   * `stop` aborts all waits.
   */
  async ensureServing(desired: ProxyImage, signals: { pulling: AbortSignal; stop: AbortSignal }): Promise<void> {
    const containers = await listProxyContainers(this.#host);
    let serving = await this.#keepNewestServing(containers, signals.stop);
    this.#image = serving?.image ?? '';
    if (serving?.image === desired.image) return;
    if (!serving) await assertPortsFree(this.#host.commands);
    await this.#haproxy.prepareFolder();
    let number = containers[0]?.number ?? 0;
    const launch = async ({ image, pin }: ProxyImage): Promise<ProxyContainer> => {
      const container = await this.#create({ number: ++number, image, pin }, signals.pulling);
      await this.#start(container, signals.stop);
      this.#image = image;
      return container;
    };
    // If no container serves, as after a reboot, first start one with the image that served before, since the pull of
    // the desired image may never succeed.
    const previous = containers.at(-1) ?? desired;
    if (!serving && previous.image !== desired.image)
      serving = await launch(previous).catch((error: unknown) => {
        this.#host.log.warn(
          { image: previous.image, err: getErrorMessage(error) },
          'cannot start the proxy with its former image',
        );
        return undefined;
      });
    await launch(desired);
    if (serving) await this.#retire(serving, limits.proxy_old_worker_ms);
  }

  /** Retires all containers. Returns true if there were none. */
  async retireAll(): Promise<boolean> {
    const containers = await listProxyContainers(this.#host);
    for (const container of containers) await this.#retire(container, limits.route_drain_ms);
    this.#image = '';
    return containers.length === 0;
  }

  /** Removes a hung container at once. A successor could not take over its ports, so it must be removed first. */
  async kill(number: number): Promise<void> {
    const container = (await listProxyContainers(this.#host)).find((candidate) => candidate.number === number);
    if (container) await this.#remove(container);
  }

  /** Returns the newest container that serves. Removes newer ones, and retires older ones. */
  async #keepNewestServing(
    containers: readonly ProxyContainer[],
    stop: AbortSignal,
  ): Promise<ProxyContainer | undefined> {
    let kept: ProxyContainer | undefined;
    for (const container of containers) {
      if (kept || this.#folder.isRetired(container.number)) await this.#retire(container, limits.proxy_old_worker_ms);
      else if (await this.#waitUntilServing(container, (number) => this.#haproxy.isContainerServing(number), stop))
        kept = container;
      else await this.#remove(container);
    }
    return kept;
  }

  async #create(desired: Omit<ProxyContainer, 'id'>, pulling: AbortSignal): Promise<ProxyContainer> {
    const { engine } = this.#host;
    const config = buildProxyContainerConfig(this.#host, desired);
    await this.#folder.removeSocket(desired.number); // left by a container that somebody else has removed
    const { id } = await createProxyContainer({ engine, images: this.#images, signal: pulling }, config, desired.pin);
    return { ...desired, id };
  }

  /** Throws PROXY_FAILED, or the error of the engine. */
  async #start(container: ProxyContainer, stop: AbortSignal): Promise<void> {
    const { engine, clock, log } = this.#host;
    const { id, image } = container;
    try {
      await this.#haproxy.writeFilesAndStart(async (isContainerServing) => {
        const started = raceWithAbort(engine.startContainer(id), stop);
        const isStarted = await resolvesWithin(clock, limits.proxy_start_ms, started);
        if (isStarted && (await this.#waitUntilServing(container, isContainerServing, stop))) return;
        throw swarmError('PROXY_FAILED', { image, detail: await this.#readStartFailure(id, stop) });
      });
      log.info({ image }, 'the proxy serves');
    } catch (error) {
      if (!stop.aborted) await this.#remove(container);
      throw error;
    }
  }

  /** Returns false if the container exits (its pid is then 0), restarts, or does not serve in time. */
  async #waitUntilServing(
    { id, number }: ProxyContainer,
    isContainerServing: HaproxyControl['isContainerServing'],
    stop: AbortSignal,
  ): Promise<boolean> {
    const { engine, clock } = this.#host;
    const deadline = clock.monotonic() + limits.proxy_start_ms;
    let firstPid: number | undefined;
    while (!(await isContainerServing(number))) {
      const { pid } = await engine.inspectContainer(id);
      firstPid ??= pid;
      if (pid === 0 || pid !== firstPid || clock.monotonic() >= deadline) return false;
      await sleep(clock, START_POLL_INTERVAL, stop);
    }
    return true;
  }

  async #readStartFailure(id: string, stop: AbortSignal): Promise<string> {
    const lines: string[] = [];
    try {
      for await (const batch of this.#host.engine.logs(id, LOG_TAIL_QUERY, stop))
        lines.push(...batch.map(({ data }) => data.toString()));
    } catch (error) {
      return `its log cannot be read: ${getErrorMessage(error)}`;
    }
    return parseStartFailure(lines.join('\n')) ?? 'it does not answer';
  }

  /** The container closes its ports at once, and exits when its last connection closes, or after `grace`. */
  async #retire(container: ProxyContainer, grace: Millis): Promise<void> {
    const { engine, log } = this.#host;
    const { id, number } = container;
    if ((this.#gracePeriods.get(id) ?? Infinity) <= grace) return;
    this.#gracePeriods.set(id, grace);
    await this.#folder.markRetired(number);
    void engine
      .stopContainer(id, grace)
      .then(() => this.#remove(container))
      .then(
        () => this.#onRemoved(),
        (error: unknown) => log.warn({ err: getErrorMessage(error) }, 'cannot remove an old container of the proxy'),
      )
      .finally(() => this.#gracePeriods.delete(id));
  }

  async #remove({ id, number }: ProxyContainer): Promise<void> {
    await this.#host.engine.removeContainer(id);
    await this.#folder.removeSocket(number);
  }
}

/** Builds the engine's request to create a container of the proxy. The image only needs `haproxy` in its PATH. */
function buildProxyContainerConfig(
  { nodeId, proxyDir }: Pick<ProxyHost, 'nodeId' | 'proxyDir'>,
  { number, image, pin }: Omit<ProxyContainer, 'id'>,
): ContainerConfig {
  return {
    name: formatProxyContainerName(nodeId, number),
    Image: image,
    Labels: { [OWNER_LABEL]: nodeId, [IMAGE_LABEL]: image, [PIN_LABEL]: pin },
    Entrypoint: ['haproxy'],
    Cmd: [
      ...['-W', '-db', '-f', toContainerPath(SETTINGS_FILE), '-f', toContainerPath(BACKENDS_FILE)],
      ...['-S', `${toContainerPath(formatMasterSocketFile({ number, isRetired: false }))},mode,600`],
      // Takes over the listening sockets of the previous container, with the connections that are queued on them.
      ...['-x', toContainerPath(WORKER_SOCKET)],
    ],
    // Engines give no capabilities to users other than root. Only HAProxy's master process stays root, and it reads no
    // request.
    User: '0:0',
    WorkingDir: '/',
    StopSignal: 'SIGUSR1',
    Healthcheck: { Test: ['NONE'] },
    HostConfig: {
      NetworkMode: 'host',
      // An engine with `userns-remap` allows the host's network only with this setting.
      UsernsMode: 'host',
      RestartPolicy: { Name: 'unless-stopped' },
      Init: false,
      // The folder is on a tmpfs. After a reboot it is gone, so the engine cannot start the container.
      Mounts: [{ Type: 'bind', Source: getSharedFolder(proxyDir), Target: MOUNTED_AT }],
      ReadonlyRootfs: true,
      CapDrop: ['ALL'],
      CapAdd: ['NET_BIND_SERVICE', 'SETUID', 'SETGID', 'KILL'],
      // Without `label=disable`, SELinux would deny the container access to the folder.
      SecurityOpt: ['no-new-privileges=true', 'label=disable'],
    },
  };
}
