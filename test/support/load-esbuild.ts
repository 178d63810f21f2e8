// esbuild starts its process in the directory in which it was loaded. `hawser check` loads it late, perhaps in the temporary
// directory of a test, and later tests of the same process would then fail.
import "esbuild";
