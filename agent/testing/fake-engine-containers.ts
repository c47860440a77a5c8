/** The containers of the engine in memory, with their states, output and events. */
import type { EngineLogLine } from '../../engine/streams/logs.js';
import { formatRfc3339, type Cancel, type Clock, type Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import type { ContainerConfig, ContainerDetails, ContainerHealth, EngineEvent } from '../engine/engine.js';
import type { FakeNetworks } from './fake-engine-networks.js';

export interface ImageBehaviour {
  /** Exits by itself after this time. */
  exitsAfter?: { ms: Millis; code: number };
  /** Ignores its stop signal, and ends only when it is killed after the grace period. */
  ignoresStop?: boolean;
  /** The engine's error when the container is started. */
  startError?: string;
  /** Becomes healthy after this time, if the container or the image has a health check. */
  healthyAfter?: Millis;
  hasHealthcheck?: boolean;
  /** The paths of its VOLUME instructions. Only the simulator's engine has volumes. */
  volumes?: readonly string[];
}

export interface FakeContainer extends ContainerDetails {
  config: ContainerConfig;
  lines: EngineLogLine[];
}
interface Watcher {
  labels: Record<string, string>;
  listener: (event: EngineEvent) => void;
  onEnd: (reason: Error) => void;
}

export type ExitDetails = Partial<Pick<ContainerDetails, 'oomKilled' | 'error'>>;

export const SIGKILL_CODE = 137;

export class FakeContainers {
  readonly #clock: Clock;
  readonly #networks: FakeNetworks;
  readonly #containers = new Map<string, FakeContainer>();
  readonly #watchers = new Set<Watcher>();
  readonly #changed = new Set<() => void>();
  #ids = 0;
  #starts = 0;

  constructor(clock: Clock, networks: FakeNetworks) {
    this.#clock = clock;
    this.#networks = networks;
  }

  list(): FakeContainer[] {
    return [...this.#containers.values()];
  }
  find(id: string): FakeContainer | undefined {
    return this.#containers.get(id) ?? this.list().find((container) => container.config.name === id);
  }
  get(id: string): FakeContainer {
    const container = this.find(id);
    if (!container) throw swarmError('CONTAINER_NOT_FOUND', { id });
    return container;
  }
  /** Returns the id of the new container. */
  create(config: ContainerConfig): string {
    const { name, Labels: labels } = config;
    if (this.list().some((container) => container.config.name === name)) {
      const detail = `Conflict. The container name "/${name}" is already in use`;
      throw swarmError('ENGINE_REFUSED', { action: 'creating container failed', detail });
    }
    const id = `c${String(++this.#ids)}`;
    const state = {
      state: 'created',
      pid: 0,
      hasRestartPolicy: false,
      exitCode: 0,
      endedAt: 0,
      endedWithEngine: false,
      oomKilled: false,
      error: '',
      health: 'none',
    } as const;
    const container: FakeContainer = {
      id,
      labels,
      ...state,
      ports: [],
      addresses: [],
      tty: config.Tty ?? false,
      config,
      lines: [],
    };
    this.#networks.created(id, config);
    this.#containers.set(id, container);
    this.emit(container, { kind: 'create' });
    return id;
  }
  start(container: FakeContainer, image: ImageBehaviour): void {
    if (image.startError !== undefined) {
      Object.assign(container, { exitCode: 127, error: image.startError });
      throw swarmError('ENGINE_REFUSED', { action: 'starting container failed', detail: image.startError });
    }
    this.#networks.starting(container.id);
    const checked = image.hasHealthcheck === true || (container.config.Healthcheck?.Test?.[0] ?? 'NONE') !== 'NONE';
    const [pid, startedAt] = [1000 + ++this.#starts, this.#clock.now()];
    Object.assign(container, { state: 'running', pid, startedAt, health: checked ? 'starting' : 'none' });
    this.#networks.started(container.labels);
    this.emit(container, { kind: 'start' });
    if (checked && image.healthyAfter !== undefined) {
      this.#whileRunning(container, image.healthyAfter, () => this.setHealth(container.id, 'healthy'));
    }
    const end = image.exitsAfter;
    if (end) this.#whileRunning(container, end.ms, () => this.exit(container.id, end.code));
  }
  exit(id: string, code: number, more: ExitDetails = {}): void {
    const container = this.get(id);
    if (container.state !== 'running') return;
    const endedAt = this.#clock.now();
    Object.assign(container, { state: 'exited', pid: 0, exitCode: code, endedAt, health: 'none', ...more });
    this.#networks.ended(container.id);
    this.emit(container, { kind: 'die', exitCode: code });
  }
  setHealth(id: string, health: ContainerHealth): void {
    const container = this.get(id);
    container.health = health;
    if (health === 'unhealthy') container.checkedAt = this.#clock.now();
    this.emit(container, { kind: 'health_status' });
  }
  write(id: string, stream: EngineLogLine['stream'], text: string): void {
    this.get(id).lines.push({ stream, timestamp: formatRfc3339(this.#clock.now()), data: Buffer.from(text) });
    this.#wake();
  }
  destroy(id: string): void {
    const container = this.get(id);
    this.exit(id, SIGKILL_CODE);
    this.#containers.delete(container.id);
    this.#networks.forget(container.id);
    this.emit(container, { kind: 'destroy' });
  }
  watch(watcher: Watcher): Cancel {
    this.#watchers.add(watcher);
    return () => void this.#watchers.delete(watcher);
  }
  endWatches(reason: Error): void {
    const watchers = [...this.#watchers];
    this.#watchers.clear();
    for (const watcher of watchers) watcher.onEnd(reason);
  }
  emit(container: FakeContainer, event: Pick<EngineEvent, 'kind' | 'exitCode' | 'signal'>): void {
    for (const watcher of [...this.#watchers]) {
      if (!hasLabels(container.labels, watcher.labels)) continue;
      watcher.listener({ ...event, containerId: container.id, name: container.config.name, labels: container.labels });
    }
    this.#wake();
  }
  /** Resolves at the next event or line of output of any container. */
  awaitChange(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      this.#changed.add(resolve);
      signal.addEventListener('abort', () => resolve(), { once: true });
    });
  }
  #whileRunning({ id }: FakeContainer, ms: Millis, effect: () => void): void {
    this.#clock.after(ms, () => {
      if (this.#containers.get(id)?.state === 'running') effect();
    });
  }
  #wake(): void {
    const waiting = [...this.#changed];
    this.#changed.clear();
    for (const wake of waiting) wake();
  }
}

export const hasLabels = (labels: Record<string, string>, wanted: Record<string, string>): boolean =>
  Object.entries(wanted).every(([key, value]) => labels[key] === value);
