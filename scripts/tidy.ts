import { generatedDocs } from './docs/generated.js';
import { checkAdvice } from './tidy/advice.js';
import { checkAssertions } from './tidy/assertions.js';
import { checkCalls } from './tidy/calls.js';
import { checkCommentedNames } from './tidy/comments.js';
import { checkGeneratedDocs, checkGeneratedTypes } from './tidy/generated.js';
import { checkNamedFiles } from './tidy/named-files.js';
import { checkImports } from './tidy/imports.js';
import { checkLinks } from './tidy/links.js';
import { checkMessages } from './tidy/messages.js';
import { checkNames } from './tidy/names.js';
import { checkOperations } from './tidy/operations.js';
import { checkPages } from './tidy/pages.js';
import { checkPrinted } from './tidy/printed.js';
import { checkPrograms } from './tidy/programs.js';
import { projectFiles } from './tidy/project.js';
import { checkPromises } from './tidy/promises.js';
import { checkShape } from './tidy/shape.js';
import { checkUnused } from './tidy/unused.js';
import { checkUnfinished } from './tidy/unfinished.js';
import { checkVersions } from './tidy/versions.js';

/*
 * Checks the project's own rules (CONTRIBUTING.md), which no general linter knows. Runs with the linter: `npm run
 * lint`.
 */

const files = projectFiles();
const checks = [
  checkImports,
  checkShape,
  checkNames,
  checkCommentedNames,
  checkCalls,
  checkAssertions,
  checkMessages,
  checkAdvice,
  checkOperations,
  checkPrograms,
  checkUnfinished,
  checkPages,
  checkNamedFiles,
  checkLinks,
  checkPrinted,
  checkPromises,
  checkUnused,
  checkVersions,
  checkGeneratedTypes,
];
const findings = [...checks.flatMap((check) => check(files)), ...checkGeneratedDocs(files, await generatedDocs())];
for (const { path, line, message } of findings) console.error(`${path}:${line}: ${message}`);
if (findings.length > 0) {
  console.error(`tidy: ${findings.length} ${findings.length === 1 ? 'rule is' : 'rules are'} broken`);
  process.exitCode = 1;
}
