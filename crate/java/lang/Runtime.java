package java.lang;

import java.util.*;
import steplog.*;

public class Runtime {
    private static final Runtime INSTANCE = new Runtime();

    private Runtime() {}
    public static Runtime getRuntime() { return INSTANCE; }
    public void addShutdownHook(Thread hook) {
        List<Thread> hooks = Launcher.hooks();
        if (hook.isAlive()) throw new IllegalArgumentException("Hook already running");
        if (hooks.contains(hook)) throw new IllegalArgumentException("Hook previously registered");
        hooks.add(hook);
    }
    public boolean removeShutdownHook(Thread hook) { return Launcher.hooks().remove(hook); }
    public void exit(int status) { Launcher.exit(status); }
    public void halt(int status) { Vm.halt(status); }
    public int availableProcessors() { return 4; }
}
