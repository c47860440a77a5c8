// Tier: rest
/** The same as mutations.test.ts, for mistakes that show only after a long history. */
import { slowHistoryMutations } from '../sim/mutations/history.js';
import { testMutations } from './testing/find-mutations.js';

await testMutations(slowHistoryMutations);
