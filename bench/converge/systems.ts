/** The systems that `bench:converge` compares. Each runs one service of sleeping containers. */
import { EngineApi, type ContainerApi } from '../../e2e/lab/engine-api.js';
import type { Lab } from '../../e2e/lab/lab.js';
import { must } from '../../lib/assert.js';
import { DockerSwarm } from '../peers/docker-swarm.js';
import { jobOf, sleepers } from '../peers/nomad-job.js';
import { Nomad } from '../peers/nomad.js';
import { ownVersion } from '../peers/own-version.js';
import type { Hosts } from '../peers/peer.js';

export interface ScalableService {
  version: string;
  /** Need not wait for the containers. */
  scale(replicas: number): Promise<unknown>;
}

export interface ComparedSystem {
  name: string;
  /** `image`: the id of an image that all hosts have. */
  createService(lab: Lab, hosts: Hosts, image: string): Promise<ScalableService>;
}

const COMMAND = ['sleep', '1000000'];
/** Containers that this process starts at the same time on each engine. */
const ENGINE_CONCURRENCY = 4;

/** Docker's command and ours take the same words. */
async function createSwarmService(lab: Lab, host: string, program: string, image: string) {
  const run = (...args: string[]) => lab.must(host, [program, ...args]);
  await run('network', 'create', '--driver', 'overlay', 'net');
  const flags = ['--name', 'app', '--network', 'net', '--replicas', '0', '--stop-grace-period', '1ms'];
  await run('service', 'create', '--detach', '--no-resolve-image', ...flags, image, ...COMMAND);
  return (replicas: number) => run('service', 'scale', '--detach', `app=${replicas}`);
}

export const SWARM_TS: ComparedSystem = {
  name: 'swarm-ts',
  async createService(lab, hosts, image) {
    const [first, ...others] = hosts;
    await Promise.all(hosts.map((host) => lab.startSwarmd(host)));
    await lab.swarm(first, ['init', '--advertise-addr', lab.address(first)]);
    const token = (await lab.swarm(first, ['join-token', '-q', 'manager'])).trim();
    for (const host of others) await lab.swarm(host, ['join', '--token', token, `${lab.address(first)}:2377`]);
    return { version: await ownVersion(lab), scale: await createSwarmService(lab, first, 'swarm', image) };
  },
};

export const DOCKER_SWARM: ComparedSystem = {
  name: 'Docker Swarm',
  async createService(lab, hosts, image) {
    const cluster = await DockerSwarm.form(lab, hosts);
    return { version: await cluster.version(), scale: await createSwarmService(lab, hosts[0], 'docker', image) };
  },
};

export const NOMAD: ComparedSystem = {
  name: 'Nomad (no overlay network)',
  async createService(lab, hosts) {
    const cluster = await Nomad.form(lab, hosts);
    // Nomad refuses to scale during a deployment.
    await cluster.deploy(jobOf('app', [{ ...sleepers(0), skipsDeployments: true, killSeconds: 1 }]));
    const scale = (replicas: number) => lab.must(hosts[0], ['nomad', 'job', 'scale', '-detach', 'app', `${replicas}`]);
    return { version: await cluster.version(), scale };
  },
};

/** The floor: no command and no cluster. Each engine has a bridge network, as under swarm-ts. */
export const ENGINES_ALONE: ComparedSystem = {
  name: 'the engines alone',
  async createService(lab, hosts, image) {
    await Promise.all(hosts.map((host) => lab.must(host, ['docker', 'network', 'create', 'net'])));
    const engines = hosts.map((host) => new EngineApi(lab.engineSocket(host)));
    /** By slot. The slots take turns on the engines. */
    const containers: ContainerApi[] = [];
    const startSlots = async (engine: EngineApi, slots: number[]): Promise<void> => {
      for (let slot = slots.shift(); slot !== undefined; slot = slots.shift()) {
        containers[slot] = await engine.createContainer({
          Image: image,
          Cmd: COMMAND,
          HostConfig: { NetworkMode: 'net' },
        });
        await must(containers[slot], 'the new container').start();
      }
    };
    const scale = async (replicas: number): Promise<void> => {
      await Promise.all(containers.splice(replicas).map((container) => container.remove({ force: true })));
      const missing = Array.from({ length: replicas }, (_, slot) => slot).slice(containers.length);
      const workers = engines.flatMap((engine, index) => {
        const slots = missing.filter((slot) => slot % engines.length === index);
        return Array.from({ length: ENGINE_CONCURRENCY }, () => startSlots(engine, slots));
      });
      await Promise.all(workers);
    };
    return { version: `${ENGINE_CONCURRENCY} containers at a time on each`, scale };
  },
};
