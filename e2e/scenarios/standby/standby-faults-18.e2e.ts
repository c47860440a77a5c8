// Tier: rest
import test from 'node:test';
import { suffersFaults } from './faults.js';

test('standby of PostgreSQL 18: no fault loses a confirmed row', (t) => suffersFaults(t, 18));
