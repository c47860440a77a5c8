// Tier: promises
// Software: current
// Promise: Tasks stay with their data
// Failure: a table is dropped, a migration drops it again, and the host of PostgreSQL is destroyed under writes
import test from 'node:test';
import { mishaps } from './postgres-stories.js';

test('postgres restore: a dropped table comes back, and a lost host costs seconds', (t) => mishaps(t, 15));
