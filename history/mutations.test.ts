// Tier: promises
/** Tests the history test: it must find each of the mistakes in sim/mutations/history.ts. */
import { historyMutations } from '../sim/mutations/history.js';
import { testMutations } from './testing/find-mutations.js';

await testMutations(historyMutations);
