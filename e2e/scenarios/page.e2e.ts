import test from 'node:test';
import { PATIENCE_S } from '../lab/patience.js';
import { browserProblem } from '../page/browser.js';
import { runTours, tourNames } from '../page/tours.js';
import { Cluster } from './cluster.js';

/** A step must fail before its file counts as hung, or there would be no picture of it. */
const PATIENCE = (PATIENCE_S / 2) * 1000;

const skip = process.env['CI'] !== 'true' && (browserProblem() ?? false);

test('page: a browser takes every tour', { skip }, async (t) => {
  await runTours(t, await Cluster.up(t, 3, 3, 3), tourNames(), PATIENCE);
});
