#!/usr/bin/env -S node --single-threaded-gc --max-semi-space-size=32
import { acceptNodejs } from '../host/nodejs-version.js';

// An old Node.js would fail to parse or link a static import, before any line has run.
if (acceptNodejs('swarmd')) void import('./start.js');
