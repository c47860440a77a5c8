#!/usr/bin/env -S node --
// Without the dashes, Node.js 20 takes `--env-file` as its own flag, although it comes after the program's name.
import { acceptNodejs } from '../host/nodejs-version.js';

// An old Node.js would fail to parse or link a static import, before any line has run.
if (acceptNodejs('swarm')) void import('./start.js');
