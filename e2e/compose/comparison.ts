import { must } from '../../lib/assert.js';
import { loadImage } from '../images/load.js';
import type { Compose } from '../lab/compose.js';
import type { Cluster } from '../scenarios/cluster.js';
import { DIFFERENCES } from './differences.js';
import { buildImages } from './image.js';
import type { Project, Step } from './project.js';
import { createComposeSide, createSwarmSide, type Client, type Side } from './sides.js';
import { Trial } from './trial.js';
import { listFaults } from './verdict.js';

/** Compose and a deploy both wait for the health check, so the gate must open meanwhile. */
async function runThroughGate(trial: Trial, command: 'deploy' | 'start'): Promise<void> {
  // A container that the command replaces may be unhealthy while it stops, and is not the one at the gate.
  const former = await trial.listRunningIds();
  await Promise.all([trial.run(command), trial.passGate(former)]);
}

const ACTIONS: Record<Step, (trial: Trial) => Promise<void>> = {
  start: (trial) => runThroughGate(trial, 'deploy'),
  async crash(trial) {
    await trial.crash();
    await trial.passGate();
  },
  async 'stop and start'(trial) {
    await trial.run('stop');
    await runThroughGate(trial, 'start');
  },
  async 'failed check'(trial) {
    await trial.closeGate();
    await trial.passGate();
  },
  async 'deploy of another service'(trial) {
    trial.change('OTHER');
    await trial.run('deploy');
  },
  async update(trial) {
    trial.change('VERSION');
    await runThroughGate(trial, 'deploy');
  },
  reboot: (trial) => trial.passGate(),
};

/**
 * Prepares projects for Compose on h4, and for the swarm of h1 to h3. The returned function takes both through a step,
 * and returns the faults: none if their reports differ exactly as documented.
 */
export async function prepareComparison(
  cluster: Cluster,
  compose: Compose,
  projects: readonly Project[],
  client: Client = { host: 'h1' },
): Promise<(step: Step) => Promise<string[]>> {
  const { lab } = cluster;
  for (const image of await buildImages()) await loadImage(lab, image);

  const prepare = async (side: Side) => {
    const trials = projects.map((project) => new Trial(lab, side, project));
    await Promise.all(trials.map((trial) => trial.createFiles()));
    return async (step: Step) => {
      for (const trial of trials) trial.begin(step);
      if (step === 'reboot') await side.reboot();
      await Promise.all(trials.map(ACTIONS[step]));
      return Promise.all(trials.map((trial) => trial.observe()));
    };
  };
  const runUnderCompose = await prepare(createComposeSide(cluster, compose, 'h4'));
  const runOnSwarm = await prepare(createSwarmSide(cluster, ['h1', 'h2', 'h3'], client));

  return async (step) => {
    const [composeReports, swarmReports] = await Promise.all([runUnderCompose(step), runOnSwarm(step)]);
    const outcomes = projects.map(({ name: project }, index) => {
      const { facts: swarm, plan } = must(swarmReports[index], 'a report');
      return { project, step, compose: must(composeReports[index], 'a report').facts, swarm, plan };
    });
    return outcomes.flatMap((outcome) => listFaults(outcome, DIFFERENCES));
  };
}
