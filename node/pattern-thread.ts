/** Entry point of the worker thread that matches log lines against one search pattern. */
import { parentPort, workerData } from 'node:worker_threads';
import { serveMatchRequests } from '../agent/kept-logs/matcher.js';
import { must } from '../lib/assert.js';
import type { LogPatternSource } from '../model/logs/pattern.js';

void serveMatchRequests(must(parentPort, 'the port of a thread'), workerData as LogPatternSource);
