// Tier: promises
import { testDamage } from './damage.suite.js';

testDamage('start-first');
