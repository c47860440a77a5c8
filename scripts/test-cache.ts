/*
 * Each test process loads this first. They all compile the same hundreds of modules, and so share the results. The
 * variable NODE_COMPILE_CACHE would also reach the programs that tests start, which have a cache of their own.
 */
import { enableCompileCache } from 'node:module';
import { join } from 'node:path';

enableCompileCache(join(import.meta.dirname, '../../node_modules/.cache/tests'));
