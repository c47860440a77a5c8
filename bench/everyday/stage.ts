/** The lab of the benchmark: a manager, and a worker that also has the registry and the git server. */
import { mkdirSync } from 'node:fs';
import type { ContainerInfo } from 'dockerode';
import { loadImage } from '../../e2e/images/load.js';
import { resticImage } from '../../e2e/images/restic.js';
import { usedByLab } from '../../e2e/lab/cgroups.js';
import { EngineApi } from '../../e2e/lab/engine-api.js';
import { LabGitServer } from '../../e2e/lab/git-server.js';
import type { Lab } from '../../e2e/lab/lab.js';
import { Registry } from '../../e2e/lab/registry.js';
import { asSoonAs } from '../../e2e/lab/run.js';
import { EngineClient } from '../../engine/client.js';
import { must } from '../../lib/assert.js';
import { HostShell, type ShellResult } from './host-shell.js';

export const MANAGER = 'h1';
export const WORKER = 'h2';
export const HOSTS = [MANAGER, WORKER];
/** The app's first image, and one for each upgrade. */
const IMAGE_VERSIONS = [1, 2, 3];

export class Stage {
  readonly lab: Lab;
  /** A folder that all hosts and the benchmark share. */
  readonly home: string;
  readonly #registry: Registry;
  readonly #engines: Map<string, EngineApi>;
  readonly #shells: Map<string, HostShell>;
  #git: Promise<LabGitServer> | undefined;

  private constructor(lab: Lab, home: string, registry: Registry) {
    this.lab = lab;
    this.home = home;
    this.#registry = registry;
    this.#shells = new Map(HOSTS.map((host) => [host, new HostShell(lab, host, home)]));
    this.#engines = new Map(HOSTS.map((host) => [host, new EngineApi(lab.engineSocket(host))]));
  }

  /** `release`: the packed programs of another commit. All hosts have all images, so that no job downloads one. */
  static async create(lab: Lab, home: string, release: string | undefined): Promise<Stage> {
    mkdirSync(home);
    const stage = new Stage(lab, home, await Registry.start(lab, WORKER, { login: false }));
    const formSwarm = async (): Promise<void> => {
      for (const host of HOSTS) lab.install(host, release);
      await Promise.all(HOSTS.map((host) => lab.startSwarmd(host)));
      await lab.swarm(MANAGER, ['init', '--advertise-addr', lab.address(MANAGER)]);
      const token = (await lab.swarm(MANAGER, ['join-token', '-q', 'worker'])).trim();
      await lab.swarm(WORKER, ['join', '--token', token, `${lab.address(MANAGER)}:2377`]);
    };
    const publishImages = async (): Promise<void> => {
      for (const version of IMAGE_VERSIONS) {
        const image = await stage.#registry.push(`app:${version}`, String(version), home);
        await Promise.all(HOSTS.map((host) => lab.must(host, ['docker', 'pull', image])));
      }
    };
    await Promise.all([formSwarm(), publishImages(), loadImage(lab, await resticImage())]);
    return stage;
  }

  get git(): Promise<LabGitServer> {
    return (this.#git ??= LabGitServer.start(this.lab, WORKER));
  }

  /** The processor time of all hosts so far. */
  get processorSeconds(): number {
    return usedByLab(this.lab.name);
  }

  formatImage(version: number): string {
    return `${this.#registry.addr}/app:${version}`;
  }

  /** Runs a script of bash in `home`, which must succeed. */
  shell(host: string, script: string): Promise<ShellResult> {
    return must(this.#shells.get(host), host).run(script);
  }

  async setAvailability(host: string, availability: 'active' | 'pause'): Promise<void> {
    await this.lab.swarm(MANAGER, ['node', 'update', '--availability', availability, host]);
  }

  /** Waits until no update of a service is watched any more, since the next job would wait for that. */
  async awaitUpdates(): Promise<void> {
    const api = new EngineClient(`unix://${this.lab.getRoot(MANAGER)}/run/swarm/docker.sock`);
    const isUpdating = ({ UpdateStatus }: { UpdateStatus?: { State: string } }): boolean =>
      UpdateStatus?.State === 'updating' || UpdateStatus?.State === 'rollback_started';
    const hasEnded = async (): Promise<boolean> => !(await api.get<object[]>('/services')).some(isUpdating);
    await asSoonAs('all updates have ended', hasEnded, { everyMs: 100 });
  }

  /** Asks the engines what runs of a stack. */
  async listContainers(stack: string): Promise<(ContainerInfo & { host: string })[]> {
    const filters = { label: [`com.docker.stack.namespace=${stack}`] };
    const lists = [...this.#engines].map(async ([host, engine]) =>
      (await engine.listContainers({ filters })).map((container) => ({ ...container, host })),
    );
    return (await Promise.all(lists)).flat();
  }
}
