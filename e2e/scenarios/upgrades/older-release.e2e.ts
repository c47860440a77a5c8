// Tier: rest
import test from 'node:test';
import { upgradeFromLaptop } from './laptop-upgrade.js';

test('upgrade: a laptop upgrades a cluster of 0.12.3, whose containers run on', (t) =>
  upgradeFromLaptop(t, { commit: '38317acd', version: '0.12.3' }));
