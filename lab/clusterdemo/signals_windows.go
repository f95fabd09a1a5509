package clusterdemo

import "os"

// Windows has none of these signals. The page disables Freeze, and Restart kills the node first.
var freezeSignal, thawSignal, stopSignal os.Signal
