/** Finds the security advisories that concern the packages in the bundle. */
import { execFile } from 'node:child_process';

/** The parts that we read of what `npm audit --json` prints. */
interface Report {
  message?: string;
  vulnerabilities?: Record<string, { nodes: string[]; via: (string | Advisory)[] }>;
}

interface Advisory {
  name: string;
  severity: string;
  title: string;
  url: string;
}

/**
 * Returns one line for each advisory. `folders`: the bundled packages, such as "node_modules/yaml". For npm they are
 * all tools of development, so it cannot tell them from the linter's. Throws if npm gets no report from its registry.
 */
export async function fetchAdvisories(
  project: string,
  folders: readonly string[],
  env = process.env,
): Promise<string[]> {
  const { message, vulnerabilities } = await npmAudit(project, env);
  if (!vulnerabilities) throw new Error(`npm got no audit from its registry: ${message ?? 'it gave no reason'}`);
  return Object.values(vulnerabilities)
    .filter(({ nodes }) => nodes.some((folder) => folders.includes(folder)))
    .flatMap(({ via }) => via.filter((cause) => typeof cause !== 'string')) // a name stands for another package's entry
    .map(({ name, severity, title, url }) => `${name} (${severity}): ${title} ${url}`);
}

function npmAudit(cwd: string, env: NodeJS.ProcessEnv): Promise<Report> {
  return new Promise((resolve, reject) => {
    // npm exits with 1 whenever it has found something, so only its output counts.
    execFile('npm', ['audit', '--json', '--include=dev'], { cwd, env, maxBuffer: 2 ** 26 }, (error, stdout) => {
      if (stdout.startsWith('{')) resolve(JSON.parse(stdout) as Report);
      else reject(new Error(`npm audit failed: ${error?.message ?? stdout}`));
    });
  });
}
