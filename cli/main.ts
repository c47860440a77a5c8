#!/usr/bin/env -S node --
// The "--" in the shebang is needed because Node.js takes `--env-file` as its own flag, even after the script's name.
import { acceptNodejs } from '../host/nodejs-version.js';

// The import is dynamic because an old Node.js would fail to parse or link a static import before the version check has
// run.
if (acceptNodejs('swarm')) void import('./start.js');
