import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { simulateCluster } from '../cluster/simulate.js';
import { changesOf, type Change, type ClusterMutation, type PlantedMistake } from './cluster-mutation.js';
import { clusterMutations } from './cluster.js';

const DIST = join(import.meta.dirname, '../..');
const FOLDERS = [
  'lib',
  'proto',
  'model',
  'engine',
  'raft',
  'manager',
  'agent',
  'node',
  'host',
  'stackfiles',
  'client',
  'web',
  'cli',
  'sim',
  'history',
  'e2e/history/app',
];

export const compiled = ({ file }: Change, dist = DIST): string => join(dist, file.replace(/\.ts$/, '.js'));

/** Copies the compiled code into `dir` with all mistakes. Returns its module `main`, with at most one switched on. */
export async function plant<Module>(
  dir: string,
  mutations: readonly PlantedMistake[],
  main: string,
): Promise<(mutation?: PlantedMistake) => Module> {
  const dist = join(dir, 'dist');
  const filter = (path: string): boolean => !/\.(map|test\.js)$/.test(path);
  for (const folder of FOLDERS) cpSync(join(DIST, folder), join(dist, folder), { recursive: true, filter });
  for (const name of ['package.json', 'node_modules', 'proto']) symlinkSync(join(DIST, '..', name), join(dir, name));
  for (const mutation of mutations) {
    for (const change of changesOf(mutation)) {
      const { find, replace } = change;
      const path = compiled(change, dist);
      const switched = `(globalThis.mistake === ${JSON.stringify(mutation.title)} ? (${replace}) : (${find}))`;
      writeFileSync(
        path,
        readFileSync(path, 'utf8').replace(find, () => switched),
      );
    }
  }
  const url = pathToFileURL(join(dist, main)).href;
  const mutant = (await import(url)) as Module;
  return (mutation) => {
    Object.assign(globalThis, { mistake: mutation?.title });
    return mutant;
  };
}

export async function plantInClusters(dir: string): Promise<(mutation?: ClusterMutation) => typeof simulateCluster> {
  const mutant = await plant<{ simulateCluster: typeof simulateCluster }>(
    dir,
    clusterMutations,
    'sim/cluster/simulate.js',
  );
  return (mutation) => mutant(mutation).simulateCluster;
}
