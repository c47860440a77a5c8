// Tier: rest
import { testDamage, type SetupName } from './damage.suite.js';
import { SETUPS } from './kinds.js';

for (const setup of Object.keys(SETUPS) as SetupName[]) if (setup !== 'start-first') testDamage(setup);
