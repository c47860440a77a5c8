import test from 'node:test';
import { browserProblem } from '../page/browser.js';
import { STEP_PATIENCE } from '../page/tab.js';
import { runTours, tourNames } from '../page/tours.js';
import { Cluster } from './cluster.js';

const skip = process.env['CI'] !== 'true' && (browserProblem() ?? false);

test('page: a browser takes every tour', { skip }, async (t) => {
  await runTours(t, await Cluster.up(t, 3, 3, 3), tourNames(), STEP_PATIENCE);
});
