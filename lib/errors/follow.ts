import { defineError } from './row.js';

/** Errors of stacks that follow a git branch. No message contains a credential. */
export const followErrors = {
  STACK_NOT_FOLLOWING: defineError(
    'stack {stack} follows no branch. To start: swarm stack follow {stack} URL',
    'NOT_FOUND',
  ),
  FOLLOW_PAUSED: defineError(
    'following is paused for stack {stack}. To resume it: swarm stack follow {stack} --resume',
    'FAILED_PRECONDITION',
  ),
  FOLLOW_NO_QUESTION: defineError(
    'commit {commit} does not wait for consent. "swarm stack follow {stack}" shows the last commit',
    'FAILED_PRECONDITION',
  ),
  FOLLOW_CANCELLED: defineError(
    'this commit is no longer wanted: stack {stack} has a newer one, or a user has paused or changed its following',
    'FAILED_PRECONDITION',
  ),
  FOLLOW_INTERRUPTED: defineError('the deploy was interrupted: {why}', 'UNAVAILABLE', { retryable: true }),
  FOLLOW_ENDED_EARLY: defineError('the deploy has ended without a result: {why}', 'FAILED_PRECONDITION'),
  FOLLOW_RELEASE_FAILED: defineError(
    'the commit has the same release as revision {number}, which has failed. Push a fix, or try it again: swarm stack follow {stack} --now',
    'FAILED_PRECONDITION',
  ),
  FOLLOW_NO_SERVICES: defineError(
    'the commit selects no service, so nothing was changed. Check the profiles and files of "swarm stack follow {stack}". To remove the stack, use "swarm stack rm {stack}"',
    'FAILED_PRECONDITION',
  ),
  FOLLOW_BUILD_REFUSED: defineError(
    'the build of service {service} cannot use {key} in a followed branch: {why}',
    'PERMISSION_DENIED',
  ),
  FOLLOW_CHECKOUT_MOUNTED: defineError(
    'service {service} mounts a path in the checkout, which is deleted after the deploy. Write a relative path as a volume of the service, such as ./data:/data',
    'FAILED_PRECONDITION',
  ),
  FOLLOW_NOT_FETCHED: defineError(
    'the deploy needs {path}, which is a submodule or a file in Git LFS. Following fetches neither: if nothing reads it, list it in .dockerignore or .swarmignore. Otherwise commit the files, or deploy from a pipeline',
    'FAILED_PRECONDITION',
  ),
  GIT_PROGRAM_MISSING: defineError(
    'following a branch needs the program {program} on every manager, and {host} lacks it. To fix it there: {fix}',
    'FAILED_PRECONDITION',
  ),
  GIT_UNREACHABLE: defineError('cannot read {what}: {detail}', 'FAILED_PRECONDITION'),
  GIT_BRANCH_MISSING: defineError(
    '{url} has no branch {branch}. Push it, or choose another: swarm stack follow {stack} --branch NAME',
    'NOT_FOUND',
  ),
  GIT_COMMIT_REFUSED: defineError('cannot check out the commit: {why}', 'FAILED_PRECONDITION'),
  GIT_HOST_KEY_DIFFERS: defineError(
    '{host} does not have the host key {expected}, but {found}. If its provider confirms such a fingerprint, pin it: swarm stack follow {stack} --host-key FINGERPRINT',
    'FAILED_PRECONDITION',
  ),
};
