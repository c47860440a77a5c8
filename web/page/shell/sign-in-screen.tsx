/** The only screen that a user sees who is not signed in. */
import { connectionStatus } from '../link/connection.js';
import { useTitle } from '../ui/layout.js';
import { Notice } from '../ui/status.js';
import { CopyableCommand, Sentence } from '../ui/text.js';
import { Logo } from './logo.js';

export function SignInScreen() {
  const connection = connectionStatus.value;
  const title =
    connection.is === 'signed-out' ? 'Sign in with a link' : connection.is === 'lost' ? 'No connection' : 'Connecting';
  useTitle(title);
  return (
    <main class="gate" aria-busy={connection.is === 'connecting'}>
      <div class="column">
        <Logo />
        <h1>{title}</h1>
        {'why' in connection && connection.why !== '' && (
          <Notice tone="warn">
            <Sentence text={connection.why} /> {connection.is === 'lost' && 'Retrying automatically.'}
          </Notice>
        )}
        {connection.is === 'signed-out' && (
          <>
            <p class="soft">
              There are no passwords. Anyone with access to a manager can create a one-time sign-in link.
            </p>
            <div class="column tight">
              <p>
                If <code class="inline">swarm ui</code> serves this page, press Enter there. If the managers serve it,
                run:
              </p>
              <CopyableCommand text="swarm access add --ui NAME --role view" />
            </div>
          </>
        )}
      </div>
    </main>
  );
}
