// Tier: rest
import test from 'node:test';
import { livesWithStandby } from './life.js';

test('standby of PostgreSQL 18: updates, restores and its removal', (t) => livesWithStandby(t, 18));
