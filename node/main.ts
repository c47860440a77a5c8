#!/usr/bin/env -S node --single-threaded-gc --max-semi-space-size=32
import { acceptNodejs } from '../host/nodejs-version.js';

// The import is dynamic: an old Node.js would fail to parse or link a static one before the version check could run.
if (acceptNodejs('swarmd')) void import('./start.js');
