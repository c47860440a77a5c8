import type { TestContext } from 'node:test';
import type { Image } from '../images/image.js';
import { loadImage } from '../images/load.js';
import { resticImage } from '../images/restic.js';
import { Lab } from '../lab/lab.js';
import { hear, show } from '../lab/patience.js';
import { Registry } from '../lab/registry.js';
import { until } from '../lab/run.js';
import { available } from '../scenarios/available.js';
import { chapters } from '../scenarios/chapters.js';
import { Cluster } from '../scenarios/cluster.js';
import { DIFFERENCES } from './differences.js';
import { buildImages } from './images.js';
import { ACTIONS, UPDATES, type Operator, type Step } from './month.js';
import { hasConverged, observeServices, observeTraefik, observeUpdates, type Facts } from './observe.js';
import { MANAGER, Side } from './side.js';
import { listFaults } from './verdict.js';

const HOSTS = 3;
/** Docker's default. With ours, a busy machine could make a node lose its tasks. */
const HEARTBEAT = ['--dispatcher-heartbeat', '5s'];

type Swarm = Omit<Operator, 'run'>;

/** Puts the stack's images into a registry on the manager. That of Traefik is large, and needed only there. */
async function provideImages(lab: Lab, traefik: Image | undefined): Promise<Pick<Swarm, 'registry' | 'hasTraefik'>> {
  const registry = await Registry.start(lab, MANAGER, { login: false });
  await registry.add(await buildImages());
  if (traefik) await loadImage(lab, traefik, [MANAGER]);
  return { registry: registry.addr, hasTraefik: traefik !== undefined };
}

async function createDockerSwarm(t: TestContext, traefik: Image | undefined): Promise<Swarm> {
  const lab = await Lab.up({ name: `e2e-${process.pid}-docker`, hosts: HOSTS, owned: true });
  t.after(() => lab.down());
  const side = new Side('docker', lab);
  await side.docker('swarm', 'init', '--advertise-addr', lab.address(MANAGER), ...HEARTBEAT);
  const token = (await side.docker('swarm', 'join-token', '--quiet', 'worker')).trim();
  for (const { name } of lab.hosts.slice(1)) {
    await lab.must(name, ['docker', 'swarm', 'join', '--token', token, `${lab.address(MANAGER)}:2377`]);
    await side.waitForNode(name, 'ready');
  }
  return { side, boot: (host) => lab.boot(host), ...(await provideImages(lab, traefik)) };
}

async function createOurSwarm(t: TestContext, restic: Image, traefik: Image | undefined): Promise<Swarm> {
  const { lab } = await Cluster.up(t, HOSTS, HOSTS, 1, {}, HEARTBEAT);
  await loadImage(lab, restic); // Default backups stay on, as for users.
  const boot = async (host: string): Promise<void> => {
    await lab.boot(host);
    await lab.startSwarmd(host);
  };
  return { side: new Side('ours', lab), boot, ...(await provideImages(lab, traefik)) };
}

/** Takes one swarm through a step. The returned function tells what is seen of it at the moment. */
async function performStep(swarm: Swarm, step: Step, signal: AbortSignal): Promise<() => Promise<Facts>> {
  const { side } = swarm;
  const exitCodes: Facts = {};
  const run: Operator['run'] = async (args, env) => {
    const { code, stderr } = await side.tryDocker(args, env);
    exitCodes[`exit code of docker ${args.join(' ')}`] = String(code);
    if (code !== 0) console.log(`${side.lab.name}: docker ${args.join(' ')}: ${stderr}`);
  };
  const isUpdate = UPDATES.has(step);
  // The JVM is written start-first. In a bad release, chance decides whether Docker stops it before the new task fails.
  const hadOutage = isUpdate && step !== 'bad release' && (await side.watchOutage('jvm', 'h2', signal));
  await ACTIONS[step]({ ...swarm, run });
  return async () => ({
    ...exitCodes,
    // The states come first, so that the requests follow the end of an update.
    ...(isUpdate && (await observeUpdates(side))),
    ...(hadOutage && { 'jvm: outage': String(hadOutage()) }),
    ...(await observeServices(side)),
    ...(swarm.hasTraefik && (await observeTraefik(side))),
  });
}

/**
 * Docker Swarm's API tells when it has finished a step. From then on, both must come to show the same. If they never do,
 * the wait hangs, and its error lists the faults.
 */
async function compareStep(docker: Swarm, ours: Swarm, step: Step): Promise<void> {
  const ended = new AbortController();
  let faults = ['Docker Swarm has not converged'];
  const hide = show(() => faults.join('\n'));
  try {
    const [observeDocker, observeOurs] = await Promise.all([
      performStep(docker, step, ended.signal),
      performStep(ours, step, ended.signal),
    ]);
    const agree = async (): Promise<boolean> => {
      if (!(await hasConverged(docker.side))) return false;
      const [dockerFacts, ourFacts] = await Promise.all([observeDocker(), observeOurs()]);
      faults = listFaults(step, dockerFacts, ourFacts, DIFFERENCES);
      hear(() => faults);
      return faults.length === 0;
    };
    await until(`both swarms show the same after: ${step}`, agree, { everyMs: 2000 });
  } finally {
    hide();
    ended.abort();
  }
}

/** Takes the same stack through these steps on a real Docker Swarm and on ours, with a chapter for each step. */
export async function compareWithDockerSwarm(t: TestContext, steps: readonly Step[], traefik?: Image): Promise<void> {
  const restic = await available(t, resticImage());
  if (!restic) return;
  const docker = await createDockerSwarm(t, traefik);
  const ours = await createOurSwarm(t, restic, traefik);
  const chapter = chapters(t);
  for (const step of steps) await chapter(step, () => compareStep(docker, ours, step));
}
