import { nameCases } from './names.js';
import { projectionCases } from './projection.js';
import { raftCases } from './raft.js';
import { schedulerCases } from './scheduler.js';
import { stackCases } from './stacks.js';
import { storeCases } from './store.js';

export const CASES = [raftCases, storeCases, schedulerCases, projectionCases, nameCases, stackCases].flat();
