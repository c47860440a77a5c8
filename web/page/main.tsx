/**
 * The entry point of the web UI in the browser. It connects to the server, starts the clock that keeps displayed times
 * current, and subscribes to the server call `picture`. That call streams the cluster summary, which all views read.
 */
import './style/tokens.css';
import './style/base.css';
import { render } from 'preact';
import { interceptLinks } from './router.js';
import { followCall } from './link/calls.js';
import { applySummaryUpdate } from './link/cluster.js';
import { startConnection } from './link/connection.js';
import { startTicking } from './link/time.js';
import { App } from './shell/app.js';
import { applyTheme } from './style/theme.js';

applyTheme();
startConnection();
startTicking();
followCall('picture', () => ({}), { onItem: applySummaryUpdate, onEnd: () => undefined });
interceptLinks();
render(<App />, document.body);
