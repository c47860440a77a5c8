import type { Lab } from '../../e2e/lab/lab.js';
import { dockerVersion } from './docker-swarm.js';

/** Returns the versions of swarm-ts, Node.js and the engine on the first host. */
export async function ownVersion(lab: Lab): Promise<string> {
  const of = async (program: string) => /\d+\.\S+/.exec(await lab.must('h1', [program, '--version']))?.[0];
  return `swarm-ts ${await of('swarmd')}, Node.js ${await of('node')}, ${await dockerVersion(lab, 'h1')}`;
}
