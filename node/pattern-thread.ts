/** Entry point of the worker thread that matches log lines against one search pattern. */
import { parentPort, workerData } from 'node:worker_threads';
import { serve } from '../agent/kept-logs/matcher.js';
import { must } from '../lib/assert.js';
import type { PatternText } from '../model/logs/pattern.js';

void serve(must(parentPort, 'the port of a thread'), workerData as PatternText);
