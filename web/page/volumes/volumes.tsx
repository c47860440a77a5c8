import { View } from '../ui/layout.js';

export const VolumesView = () => <View title="Volumes" />;
