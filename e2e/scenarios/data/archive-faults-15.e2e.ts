// Tier: rest
import test from 'node:test';
import { awayForDays } from './archive-faults.js';

test('archive: PostgreSQL 15 outlives days without its receiver or its target', (t) => awayForDays(t, 15));
