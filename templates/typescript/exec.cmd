@rem The scripts of package.json start programs with "exec", so that a signal to npm reaches the program on Linux and macOS.
@rem The shell of Windows has no such command, and finds this file instead.
@%*
@exit /b %errorlevel%
