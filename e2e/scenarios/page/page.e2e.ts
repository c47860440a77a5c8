// Tier: promises
// Promise: You see what happened
// Failure: the service changes while a button shows its plan
import test from 'node:test';
import { browserProblem } from '../../page/browser.js';
import { STEP_PATIENCE } from '../../page/tab.js';
import { OVERVIEW, runTours } from '../../page/tours.js';
import { Cluster } from '../cluster.js';

const skip = process.env['CI'] !== 'true' && (browserProblem() ?? false);

test('page: a browser opens every view, and scales a service', { skip }, async (t) => {
  await runTours(t, await Cluster.up(t, 1), [OVERVIEW], STEP_PATIENCE);
});
