// Tier: promises
// Software: current
// Promise: Work from a laptop or a pipeline
// Failure: two nodes have no tunnel; the daemon of a new package ends at its start
import test from 'node:test';
import { PREVIOUS_RELEASE } from '../../lab/release.js';
import { upgradeFromLaptop } from './laptop-upgrade.js';

test('upgrade: a laptop upgrades a cluster of the previous release, whose containers run on', (t) =>
  upgradeFromLaptop(t, PREVIOUS_RELEASE));
