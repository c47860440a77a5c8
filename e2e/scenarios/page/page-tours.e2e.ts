// Tier: rest
import test from 'node:test';
import { browserProblem } from '../../page/browser.js';
import { STEP_PATIENCE } from '../../page/tab.js';
import { OVERVIEW, runTours, tourNames } from '../../page/tours.js';
import { Cluster } from '../cluster.js';

const skip = process.env['CI'] !== 'true' && (browserProblem() ?? false);

test('page-tours: a browser uses each view in depth', { skip }, async (t) => {
  const names = tourNames().filter((name) => name !== OVERVIEW);
  await runTours(t, await Cluster.up(t, 3, 3, 3), names, STEP_PATIENCE);
});
