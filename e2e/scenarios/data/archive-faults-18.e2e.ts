// Tier: rest
import test from 'node:test';
import { awayForDays } from './archive-faults.js';

test('archive: PostgreSQL 18 outlives days without its receiver or its target', (t) => awayForDays(t, 18));
