// Tier: promises
/** `SWARM_FOLDER_SEEDS=1-500` runs more. */
import test from 'node:test';
import { playFolder } from './story.js';

const [first = 1, last = first] = (process.env['SWARM_FOLDER_SEEDS'] ?? '1-6').split('-').map(Number);

for (let seed = first; seed <= last; seed++)
  test(`project folders: both rules hold with the seed ${seed}`, (t) => playFolder(t, seed));
