/** The containers of all engines: when their programs listen, pass their checks and end. */
import { SERVICE_NAME_LABEL, TASK_LABEL } from '../../../engine/labels.js';
import { listLaterVersions, SITE_VOLUMES, type ContainerRun, type Images } from '../../../history/backend.js';
import type { Millis } from '../../../lib/clock.js';
import { stripPrefixLength } from '../../../lib/ip.js';
import { identifyDirectory } from '../host/directories.js';
import { listMounts } from '../host/engine.js';
import type { Host } from '../host/host.js';
import { CUSTOM_POSTGRES_IMAGE, POSTGRES_IMAGE } from '../postgres/files.js';
import { runsPostgres, type Container } from '../postgres/programs.js';
import type { Surroundings } from '../surroundings.js';
import type { SimulatedRegistry } from './registry.js';
import { convertData, copyCode, openStore, writeCacheFile, type NumberStore } from './files.js';

export const IMAGES: Images = {
  app: 'acme/app:1',
  site: 'acme/site:1',
  store: 'acme/store:1',
  memoryStore: 'acme/redis:1',
  postgres: POSTGRES_IMAGE,
  customPostgres: CUSTOM_POSTGRES_IMAGE,
  redis: 'redis:7',
};

const SITE_IMAGES = [IMAGES.site, ...listLaterVersions(IMAGES.site).map(({ name }) => name)];

const APP_START: Millis = 100;
const POSTGRES_STARTS: readonly Millis[] = [800, 3_000, 8_000];
/** The defect `exit-later` strikes so long after the program began to listen. */
const LATE_EXIT: Millis = 3_000;
const JOB_TIME: Millis = 1_000;
const KILLED = 137;
/** The first that can mount the subpath of a volume. */
const ENGINE_API = '1.45';

export interface RunningContainer {
  readonly host: Host;
  readonly container: Container;
  readonly run: ContainerRun;
  readonly taskId: string;
  readonly addresses: readonly string[];
  readonly store: NumberStore | undefined;
  isListening: boolean;
  /** It must reach one of them before its check passes. */
  unmetPeers: readonly string[];
}

export class Containers {
  readonly runs: ContainerRun[] = [];
  readonly #running = new Map<Container, RunningContainer>();
  readonly #around: Surroundings;
  readonly #registry: SimulatedRegistry;
  readonly #postgresStart: Millis;
  readonly #canReach: (client: RunningContainer, name: string) => boolean;

  constructor(
    around: Surroundings,
    registry: SimulatedRegistry,
    canReach: (client: RunningContainer, name: string) => boolean,
  ) {
    this.#around = around;
    this.#registry = registry;
    this.#canReach = canReach;
    this.#postgresStart = around.dice.pick(POSTGRES_STARTS);
  }

  get running(): RunningContainer[] {
    return [...this.#running.values()];
  }

  /** Call it for each new engine. */
  install(host: Host): void {
    const { engine, checks } = host;
    engine.facts.apiVersion = ENGINE_API;
    for (const image of Object.values({ ...IMAGES })) engine.images.set(image, {});
    for (const { name } of listLaterVersions(IMAGES.app)) engine.images.set(name, {});
    for (const name of SITE_IMAGES) engine.images.set(name, { volumes: SITE_VOLUMES });
    this.#registry.install(host);
    const listListening = (): RunningContainer[] =>
      this.running.filter((each) => each.host === host && each.isListening);
    checks.accepts = (to) => listListening().some(({ addresses }) => addresses.includes(to.host));
    checks.listeners = (pid) =>
      listListening().some(({ container }) => container.pid === pid) ? [{ host: '0.0.0.0', port: 80 }] : [];
    checks.answer = ({ containerId }) =>
      listListening().some((each) => each.container.id === containerId && this.#meetPeers(each))
        ? 'passed'
        : { summary: 'its command ended with 1', output: '' };
    const exit = engine.exit.bind(engine);
    engine.exit = (...parameters) => {
      exit(...parameters);
      this.#noteExits();
    };
    const destroy = engine.destroy.bind(engine);
    engine.destroy = (id) => {
      destroy(id);
      this.#noteExits();
    };
  }

  noteStarts(host: Host): void {
    for (const container of host.engine.containers)
      if (container.state === 'running' && !this.#running.has(container)) this.#start(host, container);
  }

  /** A host that shuts down signals its programs, and they save their data. */
  shutDown(host: Host): void {
    for (const each of this.running) if (each.host === host) each.store?.close?.();
  }

  /** As Redis does for BGSAVE. Returns why the program has not saved, or "". */
  saveMemory(host: Host, containerId: string): string {
    const running = this.running.find((each) => each.host === host && each.container.id === containerId);
    running?.store?.close?.();
    return running ? '' : 'it does not answer';
  }

  #meetPeers(member: RunningContainer): boolean {
    if (member.unmetPeers.some((name) => this.#canReach(member, name))) member.unmetPeers = [];
    return member.unmetPeers.length === 0;
  }

  #start(host: Host, container: Container): void {
    const { clock } = this.#around;
    const { config, labels } = container;
    const entries = (config.Env ?? []).map((entry) => entry.split(/=(.*)/s, 2) as [string, string]);
    const run: ContainerRun = {
      id: `${host.hostname}-${this.runs.length + 1}`,
      host: host.hostname,
      service: labels[SERVICE_NAME_LABEL] ?? '',
      image: config.Image,
      command: [config.Entrypoint ?? [], config.Cmd ?? []].flat(),
      env: { ...this.#registry.getVariables(config.Image), ...Object.fromEntries(entries) },
      mounts: listMounts(config).map((mount) => {
        const { source, target, isReadOnly } = mount;
        return { source, target, isReadOnly, directory: identifyDirectory(host, mount) };
      }),
      start: clock.now(),
    };
    const addresses = host.engine.listAddresses(container.id).map(stripPrefixLength);
    const [taskId, unmetPeers] = [labels[TASK_LABEL] ?? '', run.env['PEER_HOSTS']?.split(',') ?? []];
    const store = openStore({ host, container, run }, clock);
    if (run.image === IMAGES.redis && !store) writeCacheFile({ host, container, run }, clock);
    if (SITE_IMAGES.includes(run.image)) copyCode({ host, container, run });
    const running = { host, container, run, addresses, taskId, store, isListening: false, unmetPeers };
    this.runs.push(run);
    this.#running.set(container, running);

    const after = (ms: Millis, effect: () => void): void =>
      void clock.after(ms, () => this.#running.get(container) === running && effect());
    const crash = (): void => host.engine.exit(container.id, 1);
    const { KEY_FILE } = run.env;
    const hasKey = !KEY_FILE || (host.filesOfTasks.has(taskId) && run.mounts.some(({ target }) => target === KEY_FILE));
    const failure = convertData(running, clock);
    if (failure !== 0) return after(APP_START, () => host.engine.exit(container.id, failure));
    if (run.env['DEFECT'] === 'exit' || !hasKey) return after(APP_START, crash);
    if (run.command.includes('job')) return after(JOB_TIME, () => host.engine.exit(container.id, 0));
    const delay = runsPostgres(container) ? this.#postgresStart : APP_START + Number(run.env['START_DELAY_MS'] ?? 0);
    after(delay, () => {
      running.isListening = true;
      if (run.env['DEFECT'] === 'exit-later') after(LATE_EXIT, crash);
    });
    // The engine runs a health check only at its interval.
    const interval = (config.Healthcheck?.Interval ?? 0) / 1e6;
    if (container.health === 'starting')
      after(Math.ceil((delay + 1) / interval) * interval, () => host.engine.setHealth(container.id, 'healthy'));
  }

  #noteExits(): void {
    for (const [container, { run, store }] of this.#running) {
      if (container.state === 'running') continue;
      if (container.exitCode !== KILLED) store?.close?.();
      Object.assign(run, { end: this.#around.clock.now(), exitCode: container.exitCode });
      this.#running.delete(container);
    }
  }
}
