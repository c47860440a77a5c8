import { View } from '../ui/layout.js';

export const LogsView = () => <View title="Logs" />;
