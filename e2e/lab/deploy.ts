import type { Lab } from './lab.js';

/** Deploys a stack file that is given as data, with the manager on h1. It asks no registry. */
export async function deployData(lab: Lab, stack: string, file: object, ...flags: string[]): Promise<void> {
  const args = ['stack', 'deploy', '--resolve-image', 'never', ...flags, '-c', '-', stack];
  // Commands run in the checkout, whose last commit must not become the name of the release.
  await lab.swarm('h1', args, { input: JSON.stringify(file), env: { GIT_DIR: '/dev/null' } });
}
