/** The two ways to run a project: Docker Compose on one host, and a stack on the nodes of a swarm. */
import type { ContainerInfo } from 'dockerode';
import type { Compose } from '../lab/compose.js';
import { CommandFailure, type Result } from '../lab/run.js';
import type { Cluster } from '../scenarios/cluster.js';

export interface Container {
  host: string;
  id: string;
  service: string;
  state: string;
  health: 'starting' | 'healthy' | 'unhealthy' | undefined;
}

export type Command = 'deploy' | 'stop' | 'start';

export interface Plan {
  text: string;
  warnings: string[];
}

/** The host that runs `swarm`, and the variables with which it reaches a manager. */
export interface Client {
  host: string;
  env?: Record<string, string>;
}

export interface Side {
  name: 'compose' | 'swarm';
  /** The host that has the projects' folders, and runs the commands. */
  host: string;
  /** Runs a command in the project's folder. */
  run(command: Command, project: string, folder: string): Promise<unknown>;
  /** Only the swarm has plans. */
  plan?(folder: string): Promise<Plan>;
  /** Includes containers that have exited. */
  listContainers(project: string): Promise<Container[]>;
  /** Whether nothing more will start, if these are the project's containers. */
  isSettled(project: string, containers: readonly Container[]): boolean;
  /** Whether the container stays as it is until its health check passes. */
  awaitsCheck(container: Container): boolean;
  /** Cuts the power of all hosts, and switches them on again. */
  reboot(): Promise<void>;
}

async function listByLabel(
  cluster: Cluster,
  hosts: readonly string[],
  label: string,
  getService: (labels: ContainerInfo['Labels']) => string,
): Promise<Container[]> {
  const listOnHost = async (host: string): Promise<Container[]> =>
    (await cluster.engine(host).listContainers({ all: true, filters: { label: [label] } })).map((info) => ({
      host,
      id: info.Id,
      service: getService(info.Labels),
      state: info.State,
      health: /starting|(?:un)?healthy/.exec(info.Status)?.[0] as Container['health'],
    }));
  return (await Promise.all(hosts.map(listOnHost))).flat();
}

export function createComposeSide(cluster: Cluster, compose: Compose, host: string): Side {
  const { lab } = cluster;
  return {
    name: 'compose',
    host,
    run: (command, _project, folder) =>
      compose(host, folder, ...(command === 'deploy' ? ['up', '--detach'] : [command])),
    listContainers: (project) =>
      listByLabel(
        cluster,
        [host],
        `com.docker.compose.project=${project}`,
        (labels) => labels['com.docker.compose.service'] ?? '',
      ),
    isSettled: (_project, containers) => containers.every(({ state }) => state === 'running' || state === 'exited'),
    awaitsCheck: ({ health }) => health === 'starting' || health === 'unhealthy',
    async reboot() {
      await lab.powerOff(host);
      await lab.boot(host);
    },
  };
}

export function createSwarmSide(cluster: Cluster, hosts: readonly string[], client: Client): Side {
  const { lab } = cluster;
  const variables = Object.entries(client.env ?? {}).map(([name, value]) => `${name}=${value}`);
  const runStack = async (folder: string, ...args: string[]): Promise<Result> => {
    const argv = ['env', '--chdir', folder, ...variables, 'swarm', 'stack', ...args];
    const result = await lab.exec(client.host, argv);
    if (result.code !== 0) throw new CommandFailure(argv, result);
    await cluster.caughtUp();
    return result;
  };
  return {
    name: 'swarm',
    host: client.host,
    run: (command, project, folder) => runStack(folder, command, project),
    async plan(folder) {
      const { stdout, stderr } = await runStack(folder, 'plan');
      const aboutFiles = stderr.split('\n').filter((line) => line !== '' && !line.startsWith('Target: '));
      return { text: stderr + stdout, warnings: [...aboutFiles, ...(stdout.match(/^Warning: .*/gm) ?? [])] };
    },
    listContainers: (project) =>
      listByLabel(cluster, hosts, `com.docker.stack.namespace=${project}`, (labels) =>
        (labels['com.docker.swarm.service.name'] ?? '').slice(project.length + 1),
      ),
    isSettled(project, containers) {
      const running = containers.filter(({ state }) => state === 'running');
      const services = cluster.services.filter(({ spec }) => spec.name.startsWith(`${project}_`));
      return services.every(({ spec }) => {
        const own = running.filter(({ service }) => `${project}_${service}` === spec.name);
        const runsOnce = spec.task_template.restart_policy?.condition === 'none';
        if (runsOnce) return own.length === 0;
        const reported = cluster.running(spec.name).map(({ status }) => status.container_status?.container_id);
        return own.length === (spec.mode.replicated?.replicas ?? 1) && own.every(({ id }) => reported.includes(id));
      });
    },
    awaitsCheck: ({ health }) => health === 'starting',
    async reboot() {
      await Promise.all(hosts.map((host) => lab.powerOff(host)));
      await Promise.all(hosts.map((host) => lab.boot(host).then(() => lab.startSwarmd(host))));
    },
  };
}
