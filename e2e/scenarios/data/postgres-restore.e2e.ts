// Tier: rest
import test from 'node:test';
import { mishaps } from './postgres-stories.js';

test('postgres restore: a dropped table comes back, and a lost host costs seconds', (t) => mishaps(t, 15));
